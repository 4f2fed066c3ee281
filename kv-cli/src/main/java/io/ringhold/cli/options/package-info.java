/// The options and arguments that commands of several packages share, above all the [Connection].
@NullMarked
package io.ringhold.cli.options;

import org.jspecify.annotations.NullMarked;
