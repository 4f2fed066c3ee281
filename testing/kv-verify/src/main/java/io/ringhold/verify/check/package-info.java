/// The checkers: pure functions that find violations in a history of requests and responses.
///
/// [io.ringhold.verify.check.HistoryCheck#of] runs all of them. Two look at the same reads and
/// writes in ways that share nothing but the evidence:
/// [io.ringhold.verify.check.LinearizabilitySearch] looks for an order of one key's operations and
/// knows nothing of versions and receipts; [io.ringhold.verify.check.KeyOrderChecker] takes the
/// order from the versions and holds it against everything else. The others know what holds for a
/// shard, or what one workload promises.
///
/// A history must keep to these rules, or the checkers report false violations:
///
/// - Each value is written once, so that whoever reads it names the write.
/// - No condition names a version that is known from a refusal only: whose value it is, the search
///   could not tell.
/// - It has all writes to the keys that it reads. For [io.ringhold.verify.check.HistoryCheck#of] it
///   has all writes to the shards, also as fillers, and also those of which nobody heard the end.
/// - The puts and deletions of a process go through one instance of the client library, which
///   acknowledges. A request that is sent again and again is given up by the 16th later one to its
///   key. Batches and fillers need not be acknowledged.
///
/// Time to live, `counter/` and `bank/` keys are judged wherever they appear: see
/// [io.ringhold.verify.check.ExpiryBounds], [io.ringhold.verify.check.CounterChecker] and
/// [io.ringhold.verify.check.BankChecker].
@NullMarked
package io.ringhold.verify.check;

import org.jspecify.annotations.NullMarked;
