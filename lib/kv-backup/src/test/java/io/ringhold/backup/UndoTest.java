package io.ringhold.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ringhold.api.v1.Change;
import io.ringhold.backup.RestoreEffects.Effect;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class UndoTest extends WithLiveRestore {
  private static final Map<String, String> SAVED = Map.of("a", "1", "b", "1", "c", "1");

  @BeforeEach
  void fill() throws Exception {
    SAVED.forEach(this::put);
    backUp();
    ship();
  }

  private Map<String, String> content() {
    return cluster.content("default");
  }

  private Interval deleteAll() {
    return during(() -> List.of("a", "b", "c").forEach(this::delete));
  }

  private void putFor(String key, String value, long ttlMs) {
    cluster.write("default", key, value, Change.newBuilder().setExpiresAtMs(nowMs.get() + ttlMs));
  }

  @Test
  void keysGetTheirEarlierStateAndThePreviewSaysSoFirst() throws Exception {
    put("a", "2");
    Interval mistake =
        during(() -> {
          put("a", "wrong");
          delete("b");
          put("new", "wrong");
        });
    put("c", "later");
    ship();
    long version = cluster.version();
    afterPreview =
        preview -> {
          assertThat(List.of(Effect.OVERWRITE, Effect.CREATE, Effect.DELETE))
              .map(effect -> preview.first(effect).getFirst().key().text())
              .containsExactly("a", "b", "new");
          assertThat(cluster.version()).isEqualTo(version);
        };

    assertThat(undo(mistake).writes()).isEqualTo(3);
    assertThat(content()).isEqualTo(Map.of("a", "2", "b", "1", "c", "later"));
  }

  @Test
  void theClusterSuppliesWhatTheLogLacksEvenBeforeTheInterval() throws Exception {
    put("a", "2");
    delete("c");
    Interval mistake = deleteAll();
    put("b", "later");
    delete("b");

    assertThat(undo(mistake).count(Effect.CHANGED_SINCE)).isEqualTo(1);
    assertThat(content()).isEqualTo(Map.of("a", "2"));
  }

  @Test
  void theLogSuppliesWhatTheClusterDropsMeanwhile() throws Exception {
    Interval mistake = deleteAll();
    afterPreview =
        _ -> {
          put("b", "later");
          delete("b");
          try {
            ship();
          } catch (Exception e) {
            throw new AssertionError(e);
          }
          cluster.forgetHistory();
        };
    undo(mistake);
    assertThat(content()).containsOnlyKeys("a", "c");
  }

  @Test
  void unknownLaterChangesAreRefused() throws Exception {
    Interval mistake = deleteAll();
    ship();
    put("a", "later");
    delete("a");
    cluster.forgetHistory();

    assertThatThrownBy(() -> undo(mistake))
        .hasMessageContainingAll("neither the log nor the cluster", "Nothing was changed");
    assertThat(content()).isEmpty();
  }

  @Test
  void aDamagedSegmentMattersOnlyIfTheClusterLacksItsChanges() throws Exception {
    ship();
    Interval mistake = deleteAll();
    ship();
    ship();
    put("a", "later");
    delete("a");
    ship();
    String damaged = repository.log().getLast().toString();
    requireNonNull(bucket.objects.get(damaged))[20] ^= 1;

    undo(mistake);
    assertThat(content()).containsOnlyKeys("b", "c");

    cluster.forgetHistory();
    assertThatThrownBy(() -> undo(mistake)).hasMessageContaining(damaged + " is damaged");
  }

  @Test
  void aDeleteJustBeforeTheWriteIsNotRevived() throws Exception {
    Interval mistake = deleteAll();
    beforeNextBatch(() -> {
      put("a", "later");
      delete("a");
    });
    RestoreEffects effects = undo(mistake);
    assertThat(content()).containsOnlyKeys("b", "c");
    assertThat(effects.count(Effect.CREATE)).isEqualTo(2);
    assertThat(effects.count(Effect.CHANGED_SINCE)).isEqualTo(1);
  }

  @Test
  void timesToLiveAreKept() throws Exception {
    putFor("long", "1", 60_000);
    long expiresAtMs = requireNonNull(cluster.living("default", "long")).getExpiresAtMs();
    putFor("short", "1", 1_000);
    Interval mistake =
        during(() -> {
          put("long", "1");
          put("short", "wrong");
          putFor("a", "1", 1_000);
          putFor("b", "1", 30_000);
          putFor("c", "1", 10_000);
        });
    nowMs.addAndGet(5_000);
    beforeNextBatch(() -> nowMs.addAndGet(6_000)); // c expires between the plan and its write

    undo(mistake);

    assertThat(requireNonNull(cluster.living("default", "long")).getExpiresAtMs())
        .isCloseTo(expiresAtMs + 6_000, within(50L));
    assertThat(content()).doesNotContainKey("short");
    assertThat(List.of("a", "b", "c"))
        .allMatch(key -> requireNonNull(cluster.living("default", key)).getExpiresAtMs() == 0);
  }

  @Test
  void leasesAreNeitherEndedNorRevived() throws Exception {
    cluster.write("default", "released", "ada", Change.newBuilder().setLeased(true));
    ship();
    ship();
    Interval mistake =
        during(() -> {
          delete("released");
          cluster.write("default", "held", "bob", Change.newBuilder().setLeased(true));
        });
    assertThat(undo(mistake).count(Effect.LEASED)).isEqualTo(2);
    assertThat(content()).containsOnlyKeys("a", "b", "c", "held");
  }

  @Test
  void aTransactionIsTakenBackWholeOrNotAtAll() throws Exception {
    Interval mistake =
        during(() -> {
          cluster.transact(Map.of("a", "2", "b", "2"));
          cluster.transact(Map.of("b", "3", "c", "3"));
          cluster.transact(Map.of("x", "4", "y", "4"));
        });
    put("a", "later");

    assertThat(undo(new Undo(mistake, false), prefix("x")).count(Effect.TRANSACTION)).isEqualTo(1);
    assertThat(content()).containsKeys("x", "y");

    assertThat(undo(mistake).count(Effect.TRANSACTION)).isEqualTo(2);
    assertThat(content()).isEqualTo(Map.of("a", "later", "b", "3", "c", "3"));

    undo(new Undo(mistake, true), DEFAULT);
    assertThat(content()).isEqualTo(Map.of("a", "later", "b", "1", "c", "1"));
  }

  @Test
  void aWriteAfterThePlanKeepsItsTransactionWholeOrIsReported() throws Exception {
    Interval mistake =
        during(() -> {
          cluster.transact(Map.of("a", "2", "b", "2"));
          cluster.transact(Map.of("x", "2", "y", "2"));
        });
    afterPreview = _ -> put("a", "later");
    beforeNextBatch(() -> put("x", "later"));

    RestoreEffects effects = undo(mistake);

    assertThat(content()).isEqualTo(Map.of("a", "later", "b", "2", "c", "1", "x", "later"));
    assertThat(effects.first(Effect.TRANSACTION)).map(one -> one.key().text()).containsExactly("b");
    assertThat(effects.first(Effect.SPLIT)).map(one -> one.key().text()).containsExactly("y");
  }

  @Test
  void aRepeatedUndoFinishesTheTransactionThatAnInterruptedOneBegan() throws Exception {
    Interval mistake = during(() -> cluster.transact(Map.of("a", "2", "b", "2", "c", "2")));
    beforeNextBatch(() -> {
      put("a", "1"); // as the first batch of the undo did
      throw new IllegalStateException("killed");
    });
    assertThatThrownBy(() -> undo(mistake))
        .hasMessageContainingAll("stopped halfway", "--undo " + mistake, "killed");

    assertThat(undo(mistake).writes()).isEqualTo(2);
    assertThat(content()).isEqualTo(SAVED);
    assertThat(undo(mistake).writes()).isZero();
  }

  @Test
  void keyspacesThatCannotBeUndoneAreNamed() throws Exception {
    cluster.create(FakeCluster.available("carts"));
    cluster.create(FakeCluster.named("dropped"));
    cluster.create(FakeCluster.named("renewed"));
    cluster.write("renewed", "k", "old");
    backUp();
    var undo =
        new Undo(
            during(() -> {
              delete("a");
              cluster.write("renewed", "k", null);
              cluster.drop("dropped");
              cluster.create(FakeCluster.named("renewed"));
              cluster.create(FakeCluster.named("new"));
              cluster.write("new", "k", "wrong");
            }),
            false);

    undo(undo, Restore.Selection.ALL);

    assertThat(content()).isEqualTo(SAVED);
    assertThat(cluster.content("new")).isEmpty();
    assertThat(cluster.content("renewed")).isEmpty();
    assertThat(leftOut)
        .map(why -> why.substring(0, why.indexOf(" a")))
        .containsExactly(
            "keyspace carts is AVAILABLE",
            "keyspace dropped was dropped",
            "keyspace renewed was dropped");
    for (String name : List.of("carts", "dropped", "typo")) {
      assertThatThrownBy(() -> undo(undo, new Restore.Selection(name, null, "", false)))
          .isInstanceOf(BackupException.class)
          .hasMessageContaining(name);
    }
  }

  @Test
  void aKeyspaceThatIsRenewedAfterThePlanGetsNoKey() {
    Interval mistake = deleteAll();
    afterPreview = _ -> cluster.create(FakeCluster.named("default"));
    assertThatThrownBy(() -> undo(mistake)).hasMessageContaining("dropped meanwhile");
    assertThat(content()).isEmpty();
  }

  @Test
  void whatCannotSucceedIsRefusedBeforeTheFirstWrite() {
    Interval mistake = deleteAll();
    Instant tomorrow = now().plusSeconds(86_400);
    assertThatThrownBy(() -> undo(new Interval(mistake.from(), tomorrow)))
        .hasMessageContaining("has only reached");

    cluster.change("default", keyspace -> keyspace.setValueBytesMax(0));
    assertThatThrownBy(() -> undo(mistake)).hasMessageContaining("does not fit");

    cluster.id = "another";
    assertThatThrownBy(() -> undo(mistake)).hasMessageContaining("log of another cluster");
    assertThat(content()).isEmpty();
  }
}
