/// The input and output of commands: streams, exit codes, failures, and formats of numbers and
/// bytes.
@NullMarked
package io.ringhold.tooling.console;

import org.jspecify.annotations.NullMarked;
