package io.ringhold.backup;

import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Deletes backups, and then the objects that nobody needs any more.
///
/// A new backup must not reuse a table that is about to be deleted. So both sides first write a
/// marker, and then look for that of the other side.
public final class Retention {
  private static final String PRUNING = "pruning/";
  private static final Pattern MARKER = Pattern.compile(PRUNING + "(\\d{1,15})-.*");

  /// A marker counts for twice as long as its writer deletes, which allows for different clocks.
  private static final Duration DELETING_MAX = Duration.ofMinutes(10);

  /// How long the tables of an unfinished backup are kept for the next attempt.
  private static final Duration UNFINISHED_MAX = Duration.ofDays(2);

  private Retention() {}

  /// Deletes all backups but the newest ones, and returns the ids of those that it has deleted. A
  /// backup that lacks a keyspace does not count among the newest.
  public static List<String> keep(Repository repository, int newest) throws IOException {
    List<String> old = new ArrayList<>();
    int complete = 0;
    for (Repository.Summary backup : repository.list().reversed()) {
      if (complete == newest) {
        old.add(backup.id());
      } else if (backup.leftOut().isEmpty()) {
        complete++;
      }
    }
    delete(repository, old);
    return old;
  }

  public static void delete(Repository repository, List<String> ids) throws IOException {
    List<String> manifests = new ArrayList<>();
    for (String id : ids) {
      manifests.add(repository.existing(id));
    }
    for (String manifest : manifests) {
      repository.bucket.delete(manifest);
    }

    long beganAtMs = System.currentTimeMillis();
    String marker = PRUNING + beganAtMs + "-" + UUID.randomUUID();
    repository.write(marker, new byte[0]);
    try {
      for (String name : unneeded(repository, beganAtMs)) {
        if (System.currentTimeMillis() - beganAtMs > DELETING_MAX.toMillis()) {
          break;
        } // the next run continues
        repository.bucket.delete(name);
      }
    } finally {
      repository.bucket.delete(marker);
    }
  }

  /// A backup writes its marker, its objects and its manifest, and then deletes the marker. This
  /// order of reads misses none of its objects.
  private static Set<String> unneeded(Repository repository, long nowMs) throws IOException {
    Set<String> unneeded = repository.objects();
    List<Manifest> needed = new ArrayList<>();
    for (Manifest unfinished : repository.manifests(Repository.RUNNING)) {
      if (nowMs - unfinished.getTakenAtMs() < UNFINISHED_MAX.toMillis()) {
        needed.add(unfinished);
      } else {
        unneeded.add(Repository.RUNNING + unfinished.getId());
      }
    }
    needed.addAll(repository.manifests(Repository.BACKUPS));
    for (Manifest backup : needed) {
      unneeded.removeAll(Repository.objectsOf(backup));
      unneeded.removeIf(name -> name.startsWith(Repository.PARTS + backup.getId()));
    }
    long oldestAtMs = needed.stream().mapToLong(Manifest::getTakenAtMs).min().orElse(0);
    repository.log().stream()
        .filter(segment -> segment.newestAtMs() < oldestAtMs)
        .forEach(segment -> unneeded.add(segment.toString()));
    return unneeded;
  }

  /// Whether the marker of a running backup is about to expire.
  static boolean mayGiveUp(Manifest unfinished) {
    return System.currentTimeMillis() - unfinished.getTakenAtMs()
        > UNFINISHED_MAX.minus(DELETING_MAX).toMillis();
  }

  static void awaitEnd(Repository repository, Consumer<String> progress)
      throws IOException, InterruptedException {
    while (repository.bucket.list(PRUNING).stream().anyMatch(Retention::counts)) {
      progress.accept("waiting while old backups are deleted, at most 20 minutes");
      Thread.sleep(Duration.ofSeconds(1));
    }
  }

  private static boolean counts(String marker) {
    Matcher time = MARKER.matcher(marker);
    return time.matches()
        && Math.abs(System.currentTimeMillis() - Long.parseLong(time.group(1)))
            < 2 * DELETING_MAX.toMillis();
  }
}
