/// What only `kv` shows to people: tables, sizes, the progress of long work, and a last word.
@NullMarked
package io.ringhold.cli.display;

import org.jspecify.annotations.NullMarked;
