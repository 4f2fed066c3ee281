/// Output for people that only `kv` has: tables, sizes, progress, and the message after Ctrl-C.
@NullMarked
package io.ringhold.cli.display;

import org.jspecify.annotations.NullMarked;
