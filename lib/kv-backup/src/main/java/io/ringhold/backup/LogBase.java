package io.ringhold.backup;

import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The backup from which the newest moment of the log would be restored, as far as the repository
/// tells without a download of its data.
///
/// @param backup the newest one that has no unusable object, if there is one
/// @param hasClientScan whether it has an AVAILABLE keyspace without a position that a log
///   continues
/// @param lastHoleMs the time of the last segment that is damaged, or follows a missing one
/// @param seen the names of the manifests and findings that this result depends on
/// @param validUntilMs when to look again, although these names are the same
record LogBase(
    Repository.@Nullable Summary backup,
    boolean hasClientScan,
    long lastHoleMs,
    List<String> seen,
    long validUntilMs) {
  /// A store lists this many objects in one request.
  private static final int OBJECTS_PER_REQUEST = 1_000;

  static LogBase of(Repository repository) throws IOException {
    List<String> seen = names(repository);
    Inventory inventory = Inventory.of(repository);
    List<SegmentName> log = repository.log();
    // Looking for lost objects costs about one request a minute, however large the repository is.
    long minutes = 1 + (inventory.objects() + log.size()) / OBJECTS_PER_REQUEST;
    Optional<Repository.Summary> newest =
        inventory.backups().reversed().stream()
            .filter(entry -> entry.unusable().isEmpty())
            .map(Inventory.Entry::backup)
            .findFirst();
    Optional<Manifest> manifest =
        newest.isEmpty()
            ? Optional.empty()
            : repository.manifest(Repository.BACKUPS + newest.get().id());
    return new LogBase(
        newest.orElse(null),
        manifest.stream()
            .flatMap(one -> one.getScansList().stream())
            .anyMatch(scan -> !scan.hasLast()),
        lastHoleMs(log, Set.copyOf(seen)),
        seen,
        repository.clock.millis() + Duration.ofMinutes(minutes).toMillis());
  }

  private static List<String> names(Repository repository) throws IOException {
    List<String> names = new ArrayList<>(repository.names(Repository.BACKUPS));
    names.addAll(new Findings(repository).unusable().keySet());
    return names;
  }

  /// A shipper numbers its segments on from the last one that it has found.
  private static long lastHoleMs(List<SegmentName> log, Set<String> damaged) {
    Set<Long> numbers = log.stream().map(SegmentName::number).collect(Collectors.toSet());
    return log.stream()
        .filter(name ->
            (name.number() > 1 && !numbers.contains(name.number() - 1))
                || damaged.contains(name.toString()))
        .mapToLong(name -> name.newestAtMs() + 1)
        .max()
        .orElse(0);
  }

  boolean isCurrent(Repository repository) throws IOException {
    return repository.clock.millis() < validUntilMs && seen.equals(names(repository));
  }

  /// Returns why the newest moment cannot be restored whole, or null if it can.
  @Nullable String problem(LogShipper.Shipped log) {
    if (backup == null) {
      return "the repository has no backup that can be restored";
    }
    long takenAtMs = backup.takenAt().toEpochMilli();
    if (takenAtMs < log.unbrokenFromMs()) {
      return "the log does not reach back to backup %s without a gap".formatted(backup.id());
    }
    if (takenAtMs < lastHoleMs) {
      return "a segment of the log after backup %s is damaged or missing".formatted(backup.id());
    }
    // While the log has no changes of AVAILABLE keyspaces, a new backup would be no better.
    if (hasClientScan && log.problem() == null && backup.leftOut().isEmpty()) {
      return "the log cannot continue the AVAILABLE keyspaces of backup %s, which is from before the upgrade"
          .formatted(backup.id());
    }
    return backup.leftOut().isEmpty()
        ? null
        : "backup %s lacks all or part of the AVAILABLE keyspaces %s"
            .formatted(backup.id(), String.join(", ", backup.leftOut()));
  }
}
