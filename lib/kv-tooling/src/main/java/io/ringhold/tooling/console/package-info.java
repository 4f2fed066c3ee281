/// What a command knows of its surroundings, and how it ends: streams, exit codes, failures, and
/// numbers and bytes as text.
@NullMarked
package io.ringhold.tooling.console;

import org.jspecify.annotations.NullMarked;
