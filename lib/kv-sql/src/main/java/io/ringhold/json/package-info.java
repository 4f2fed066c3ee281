/// Reads and changes parts of JSON values. All other parts keep their bytes, so no number is
/// rounded.
@NullMarked
package io.ringhold.json;

import org.jspecify.annotations.NullMarked;
