package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Damages each kind of object in each way, among backups, uploads, checks, prunes and kills.
///
/// - A restore that reports no lack has the data of its moment, and the default moment is the last
///   one that any command has reported.
/// - A reported backup can be restored, unless an object has decayed that no check has read since.
/// - A prune leaves a restorable backup if there was a verified one.
@Tag("slow")
class DamagedRepositoryTest extends WithFakeCluster {
  private static final List<String> KINDS =
      List.of(
          "tables/",
          "parts/",
          "backups/",
          "log/",
          "log-end",
          "cluster",
          "keys/",
          "running/",
          "active/",
          "restoring/",
          "pruning/",
          "verified/");

  enum Damage {
    OVERWRITTEN,
    /// The store shows no sign of it.
    DECAYED,
    UNREADABLE,
    CUT,
    REMOVED
  }

  private final NavigableMap<Long, Map<String, String>> states =
      new TreeMap<>(Map.of(0L, Map.of()));
  private final Set<String> verified = new HashSet<>();
  private Random random = new Random(1);
  private String key = "k".repeat(32);
  private long reportedMs;
  private boolean hasUnseenDecay;

  /// Without overwrites and deletes no compaction replaces a table, so the next backup needs it.
  private boolean overwrites = true;

  /// A control puts a bucket in between that keeps one protection from working.
  private Bucket seen = bucket;

  private interface Command {
    void run(Repository repository) throws Exception;
  }

  /// Runs a command as a new process, which may fail only with a message for the user.
  private boolean succeeds(Command command) throws Exception {
    nowMs.addAndGet(1_000);
    try {
      command.run(new Repository(seen, key, this::now));
      return true;
    } catch (IOException | BackupException _) {
      return false;
    }
  }

  private void write() {
    boolean deletes = overwrites && random.nextInt(4) == 0;
    cluster.write(
        "default", "k" + (overwrites ? random.nextInt(6) : nowMs), deletes ? null : "v" + nowMs);
    states.put(nowMs.get(), cluster.content("default"));
  }

  private void create(Repository repository) throws Exception {
    var made = Backup.create(cluster.options(), repository, new BackupRate.Fixed(0), _ -> {});
    reportedMs = Math.max(reportedMs, made.takenAt().toEpochMilli());
    assertThat(hasUnseenDecay || isRestorable(made.id())).as("a reported backup restores").isTrue();
  }

  private void follow(Repository repository) throws Exception {
    try (var follower =
        new Follower(cluster.options(), repository, new BackupRate.Fixed(0), _ -> {})) {
      follower.upload();
      follower.ensureBackup(_ -> {});
      var uploaded = follower.upload();
      if (uploaded.problem() == null) {
        reportedMs = Math.max(reportedMs, uploaded.shipped().until().toEpochMilli());
      }
    }
  }

  private void check(Repository repository) throws Exception {
    try (var replay =
        Replay.verified(repository, of(repository.previous().getId()), directory, _ -> {})) {
      verified.add(replay.backupId());
    } catch (DamageException e) {
      hasUnseenDecay &= e.objects.keySet().stream().noneMatch(name -> name.startsWith("tables/"));
      throw e;
    }
  }

  private void prune(Repository repository) throws Exception {
    boolean hadVerified = verified.stream().anyMatch(this::isRestorable);
    try {
      Retention.keep(repository, 1, Duration.ZERO, _ -> {});
    } finally {
      Stream<String> left =
          bucket.objects.keySet().stream()
              .filter(name -> name.startsWith("backups/"))
              .map(ObjectNames::backupOf);
      assertThat(!hadVerified || left.anyMatch(this::isRestorable))
          .as("a prune leaves a good backup")
          .isTrue();
    }
  }

  private void createBesideAPrune(Repository repository, int requests) throws Exception {
    var left = new AtomicInteger(requests);
    bucket.hook =
        _ -> {
          if (left.getAndDecrement() == 0) {
            Retention.keep(repository, 1, Duration.ZERO, _ -> {});
          }
        };
    create(repository);
  }

  /// Tries it on a copy, so that the product learns nothing from it.
  private boolean isRestorable(String id) {
    var copy = new MemoryBucket();
    copy.objects.putAll(bucket.objects);
    copy.unreadable.addAll(bucket.unreadable);
    try (var replay = Replay.of(new Repository(copy, key, this::now), of(id), directory, _ -> {})) {
      return data(replay).equals(states.floorEntry(replay.atMs).getValue());
    } catch (IOException | InterruptedException | BackupException _) {
      return false;
    }
  }

  private static Map<String, String> data(Replay replay) throws IOException, InterruptedException {
    Map<String, String> data = new TreeMap<>();
    replay.read(
        "default", "", (key, value) -> data.put(new String(key, UTF_8), new String(value, UTF_8)));
    return data;
  }

  private void restore(Repository repository, Replay.Moment moment) throws Exception {
    try (var replay = Replay.of(repository, moment, directory, _ -> {})) {
      if (replay.lacks().isEmpty()) {
        assertThat(data(replay))
            .as("a restore has its moment")
            .isEqualTo(states.floorEntry(replay.atMs).getValue());
        assertThat(!moment.equals(Replay.Moment.LATEST) || replay.atMs >= reportedMs)
            .as("a restore has the last moment")
            .isTrue();
      }
    }
  }

  private void randomSteps(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      write();
      if (random.nextInt(4) == 0) {
        bucket.failAfter(random.nextInt(40));
      }
      var _ =
          succeeds(
              switch (random.nextInt(7)) {
                case 0 -> this::create;
                case 1 -> this::follow;
                case 2 -> this::check;
                case 3 -> this::prune;
                case 4 -> repository -> createBesideAPrune(repository, random.nextInt(40));
                case 5 -> repository -> restore(repository, Replay.Moment.LATEST);
                default ->
                    repository -> restore(repository, at(now().minusMillis(random.nextInt(8_000))));
              });
      bucket.acceptAll();
    }
  }

  private void damage(String name, Damage damage) {
    byte[] content = bucket.content(name);
    int at = random.nextInt(Math.max(1, content.length));
    switch (damage) {
      case OVERWRITTEN -> {
        byte[] other = Arrays.copyOf(content, Math.max(1, content.length));
        other[at] ^= 1;
        bucket.objects.put(name, other);
      }
      case DECAYED -> {
        if (content.length > 0) {
          content[at] ^= 1;
        }
        hasUnseenDecay = name.startsWith("tables/");
      }
      case UNREADABLE -> {
        bucket.unreadable.add(name);
        hasUnseenDecay = name.startsWith("tables/");
      }
      case CUT -> bucket.objects.put(name, Arrays.copyOf(content, at));
      case REMOVED -> bucket.objects.remove(name);
    }
  }

  private void must(Command... commands) throws Exception {
    for (Command command : commands) {
      write();
      nowMs.addAndGet(1_000);
      command.run(new Repository(seen, key, this::now));
    }
  }

  static Stream<Arguments> cases() {
    long seed = Long.getLong("ringhold.seed", System.nanoTime());
    System.out.println("DamagedRepositoryTest: -Dringhold.seed=" + seed);
    var random = new Random(seed);
    // A quick run tries one way for each kind, and a soak tries each way several times.
    return KINDS.stream()
        .flatMap(kind ->
            Boolean.getBoolean("ringhold.soak")
                ? IntStream.range(0, 5 * Integer.getInteger("ringhold.rounds", 4))
                    .mapToObj(i -> Arguments.of(kind, Damage.values()[i % 5], random.nextLong()))
                : Stream.of(
                    Arguments.of(kind, Damage.values()[random.nextInt(5)], random.nextLong())));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void oneBadObjectLeadsToNoWrongResultAndStopsNothing(String kind, Damage damage, long seed)
      throws Exception {
    random = new Random(seed);
    must(this::follow, this::check);
    if (kind.equals("keys/") || random.nextInt(4) == 0) {
      must(repository -> repository.changeKey("n".repeat(32)));
      key = "n".repeat(32);
    }
    randomSteps(5);
    must(this::create, this::check);
    leaveMarkers();
    List<String> names = bucket.list(kind);
    damage(
        random.nextBoolean() ? names.getLast() : names.get(random.nextInt(names.size())), damage);
    var _ = succeeds(repository -> restore(repository, Replay.Moment.LATEST));
    must(Inventory::of, this::prune);
    randomSteps(4);

    // Whatever has happened, the usual commands work, and lead to a repository that is whole again.
    nowMs.addAndGet(60_000);
    must(this::create);
    var _ = succeeds(this::check);
    must(
        this::create,
        this::follow,
        this::check,
        this::prune,
        repository -> restore(repository, Replay.Moment.LATEST));
  }

  /// Leaves what a killed backup, a killed restore and a killed prune leave.
  private void leaveMarkers() throws Exception {
    must(repository -> {
      String oldest = ObjectNames.backupOf(repository.names(Repository.BACKUPS).getFirst());
      var _ = new RestoreMarker(oldest, "0").protect(repository, cluster.id, _ -> {});
      repository.mark(new PruneMarker(nowMs.get() - 1, oldest).name());
    });
    var isKilled = new AtomicBoolean();
    bucket.hook =
        request -> {
          if (request.startsWith("PUT backups/") || isKilled.get()) {
            isKilled.set(true);
            throw new IOException("killed");
          }
        };
    assertThat(succeeds(this::create)).isFalse();
    bucket.acceptAll();
  }

  /// What a control keeps from the product, with the property that then fails.
  enum Protection {
    STAMPS("a reported backup restores"),
    RECORDS_OF_DAMAGE("a reported backup restores"),
    MARKERS_OF_RUNNING_BACKUPS("a reported backup restores"),
    RECORDS_OF_VERIFY("a prune leaves a good backup"),
    READING_BEFORE_A_PRUNE("a prune leaves a good backup"),
    END_OF_THE_LOG("a restore has the last moment"),
    DATA_WITHOUT_A_MANIFEST("a restore has the last moment");

    private final String property;

    Protection(String property) {
      this.property = property;
    }
  }

  @ParameterizedTest
  @EnumSource
  void theProtectionHolds(Protection protection) {
    assertThatCode(() -> meet(protection, false)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @EnumSource
  void withoutTheProtectionItsPropertyFails(Protection protection) {
    assertThatThrownBy(() -> meet(protection, true))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(protection.property);
  }

  /// Runs the shortest steps that need the protection.
  private void meet(Protection protection, boolean isOff) throws Exception {
    overwrites = false;
    var blind = new BlindBucket(bucket);
    seen = isOff ? blind : bucket;
    must(this::create, this::check, this::create);
    String table = bucket.list("tables/").getLast();
    String manifest = bucket.list("backups/").getLast();
    switch (protection) {
      case STAMPS -> {
        blind.freeze(table);
        damage(table, Damage.OVERWRITTEN);
        must(this::create);
      }
      case RECORDS_OF_DAMAGE -> {
        blind.hide("damaged/");
        damage(table, Damage.DECAYED);
        assertThat(succeeds(this::check)).isFalse();
        must(this::create);
      }
      case MARKERS_OF_RUNNING_BACKUPS -> {
        bucket.once(
            "PUT backups/",
            () -> {
              blind.hide("running/");
              blind.hide(
                  "parts/"); // Otherwise the backup counts as lost, which also keeps its data.
              Retention.keep(new Repository(seen, key, this::now), 1, Duration.ZERO, _ -> {});
            });
        must(this::create);
      }
      case RECORDS_OF_VERIFY -> {
        blind.hide("verified/");
        damage(table, Damage.DECAYED);
        must(this::prune);
      }
      case READING_BEFORE_A_PRUNE -> {
        must(this::check);
        blind.freeze(table);
        damage(table, Damage.OVERWRITTEN);
        must(this::prune);
      }
      case END_OF_THE_LOG -> {
        must(this::follow, this::follow);
        blind.freeze("log-end");
        must(this::follow);
        bucket.list("log/").reversed().stream()
            .limit(2)
            .forEach(name -> damage(name, Damage.REMOVED));
        var _ = succeeds(repository -> restore(repository, Replay.Moment.LATEST));
      }
      case DATA_WITHOUT_A_MANIFEST -> {
        blind.hide("parts/");
        damage(manifest, Damage.REMOVED);
        var _ = succeeds(repository -> restore(repository, Replay.Moment.LATEST));
      }
    }
  }
}
