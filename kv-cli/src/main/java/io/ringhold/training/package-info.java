/// The load under which the build records the server's AOT cache. It is no part of the `kv`
/// command.
@NullMarked
package io.ringhold.training;

import org.jspecify.annotations.NullMarked;
