/// Keys and values as lines of JSON, and the files that such lines are read from.
@NullMarked
package io.ringhold.cli.records;

import org.jspecify.annotations.NullMarked;
