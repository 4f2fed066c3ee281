package io.ringhold.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ringhold.api.v1.Change;
import io.ringhold.backup.RestoreEffects.Effect;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MissingKeysTest extends WithLiveRestore {
  private static final List<String> KEYS = List.of("other", "p/a", "p/b", "p/c");

  private Replay.Moment backup;

  @BeforeEach
  void fillAndDelete() throws Exception {
    KEYS.forEach(key -> put(key, "saved"));
    backup = of(backUp());
    KEYS.forEach(this::delete);
  }

  @Test
  void onlyMissingKeysArePutBackAndNoLogIsNeeded() throws Exception {
    put("p/a", "later");
    put("p/new", "later");
    cluster.forgetHistory();

    RestoreEffects effects = restoreMissing(backup, prefix("p/"), cluster);

    assertThat(cluster.content("default"))
        .isEqualTo(Map.of("p/a", "later", "p/b", "saved", "p/c", "saved", "p/new", "later"));
    assertThat(effects.count(Effect.CREATE)).isEqualTo(2);
  }

  @Test
  void writesDuringTheRestoreWin() throws Exception {
    cluster.forgetHistory();
    afterPreview =
        _ -> {
          put("p/a", "later");
          delete("p/a");
        };
    beforeNextBatch(() -> {
      put("p/b", "later");
      put("p/c", "later");
      delete("p/c");
    });
    assertThat(restoreMissing(backup, DEFAULT, cluster).count(Effect.CHANGED_SINCE)).isEqualTo(3);
    assertThat(cluster.content("default")).isEqualTo(Map.of("other", "saved", "p/b", "later"));
  }

  @Test
  void aKeyThatWasCreatedAnewAndDeletedAgainStaysDeleted() throws Exception {
    put("p/a", "later");
    delete("p/a");
    put("p/b", "saved");
    delete("p/b");
    restoreMissing(backup, prefix("p/"), cluster);
    assertThat(cluster.content("default")).containsOnlyKeys("p/b", "p/c");
  }

  @Test
  void timesToLiveAreKeptAndExpiredKeysStayAway() throws Exception {
    long expiresAtMs = nowMs.get() + 60_000;
    cluster.write("default", "long", "1", Change.newBuilder().setExpiresAtMs(expiresAtMs));
    cluster.write(
        "default", "short", "1", Change.newBuilder().setExpiresAtMs(expiresAtMs - 50_000));
    Replay.Moment moment = of(backUp());
    List.of("long", "short").forEach(this::delete);
    nowMs.addAndGet(20_000);

    restoreMissing(moment, DEFAULT, cluster);

    assertThat(cluster.content("default")).containsOnlyKeys("long");
    assertThat(requireNonNull(cluster.living("default", "long")).getExpiresAtMs())
        .isCloseTo(expiresAtMs, within(10L));
  }

  @Test
  void anotherClusterAndANewKeyspaceCanBeFilled() throws Exception {
    try (var other = new FakeCluster(directory, nowMs)) {
      other.write("default", "p/a", "its own");
      restoreMissing(backup, prefix("p/"), other);
      assertThat(other.content("default"))
          .isEqualTo(Map.of("p/a", "its own", "p/b", "saved", "p/c", "saved"));

      restoreMissing(backup, new Restore.Selection("default", "copy", "", false), other);
      assertThat(other.content("copy")).containsOnlyKeys(KEYS);
    }
  }

  @Test
  void droppedAndAvailableKeyspacesAreNamedAndLeftAlone() throws Exception {
    cluster.create(FakeCluster.available("carts"));
    cluster.create(FakeCluster.named("tenant"));
    cluster.write("carts", "ada", "saved");
    cluster.write("tenant", "k", "saved");
    Replay.Moment moment = of(backUp());
    cluster.write("carts", "ada", null);
    cluster.drop("tenant");

    restoreMissing(moment, Restore.Selection.ALL, cluster);

    assertThat(leftOut)
        .satisfiesExactly(
            why -> assertThat(why).contains("carts is AVAILABLE"),
            why -> assertThat(why).contains("--keyspace tenant"));
    assertThat(cluster.keyspaces()).containsExactly("carts", "default");
    assertThatThrownBy(
            () -> restoreMissing(moment, new Restore.Selection("carts", null, "", false), cluster))
        .hasMessageContainingAll("nothing was changed", "carts is AVAILABLE");
    assertThat(cluster.content("carts")).isEmpty();

    restoreMissing(moment, new Restore.Selection("tenant", null, "", false), cluster);
    assertThat(cluster.content("tenant")).containsOnlyKeys("k");
  }
}
