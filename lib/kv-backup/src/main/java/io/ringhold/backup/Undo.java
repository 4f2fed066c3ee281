package io.ringhold.backup;

import com.google.common.collect.Comparators;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The request to take back the changes of an interval.
///
/// @param splitsTransactions whether a key is taken back even if another key of its transaction has
///   to stay
public record Undo(Interval interval, boolean splitsTransactions) {
  /// Returns the moment whose [Replay] the undo needs: the one just before the interval, or the
  /// last in the repository if that is earlier. The cluster's history then supplies the rest.
  public Replay.Moment start(Repository repository, @Nullable String backup) throws IOException {
    Instant before = interval.from().minusMillis(1);
    Instant lastBackup =
        repository.list().stream()
            .filter(one -> backup == null || one.id().equals(backup))
            .map(Repository.Summary::takenAt)
            .filter(takenAt -> !takenAt.isAfter(before))
            .max(Comparator.naturalOrder())
            .orElse(before); // the replay says that there is no such backup
    Instant logEnd = repository.logEnd().orElse(lastBackup);
    Instant last = Comparators.max(lastBackup, logEnd);
    return new Replay.Moment(backup, Comparators.min(before, last));
  }
}
