/// The command `kv verify`, and the runs that it starts.
@NullMarked
package io.ringhold.verify.run;

import org.jspecify.annotations.NullMarked;
