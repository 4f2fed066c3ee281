/// SQL over keys and JSON values. [Sql] is the way in, and [SqlStore] is all that it knows of a
/// cluster.
///
/// [Tokenizer] and [Parser] turn the text into a [Statement]. [KeyRanges] says which keys it has to
/// read, and [RowScanner] reads them until the [CallBudget] is spent. [SelectExecutor] and
/// [WriteExecutor] do the rest, and [MistakeDetector] stops a write that was not meant so.
@NullMarked
package io.ringhold.sql;

import org.jspecify.annotations.NullMarked;
