/// SQL over keys and JSON values. [Sql] is the way in, and [Store] is all that it knows of a
/// cluster.
///
/// [Tokens] and [Parser] turn the text into a [Statement]. [KeyRanges] says which keys it has to
/// read, and [Reader] reads them until the [Budget] is spent. [Selecting] and [Writing] do the
/// rest.
@NullMarked
package io.ringhold.sql;

import org.jspecify.annotations.NullMarked;
