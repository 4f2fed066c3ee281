/// `kv shell`: runs the commands of `kv`, and SQL, over connections that stay open. [Session] runs
/// one input; [Prompt] gets inputs from a terminal, and [Script] from a file.
@NullMarked
package io.ringhold.cli.shell;

import org.jspecify.annotations.NullMarked;
