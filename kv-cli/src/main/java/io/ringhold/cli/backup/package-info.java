/// `kv backup`. The module kv-backup does the work.
@NullMarked
package io.ringhold.cli.backup;

import org.jspecify.annotations.NullMarked;
