/// The JSON that the tools read and print.
@NullMarked
package io.ringhold.tooling.json;

import org.jspecify.annotations.NullMarked;
