package io.ringhold.available;

import static io.ringhold.available.Trio.A;
import static io.ringhold.available.Trio.B;
import static io.ringhold.available.Trio.C;
import static io.ringhold.available.Trio.KEY;
import static io.ringhold.available.Trio.put;
import static io.ringhold.available.Trio.siblings;
import static io.ringhold.bytes.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.available.ChangePosition.Mark;
import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class QuorumChangesTest {
  private static final int SEEDS = 30;

  private final Follower follower = new Follower(ConflictPolicy.SIBLINGS, 2);
  private final Trio trio = follower.trio;

  /// Keeps a copy of a shard from its changes.
  private static final class Follower {
    final Trio trio;
    final Quorums quorums;
    final Map<Bytes, Siblings> copy = new TreeMap<>();
    ChangePosition position = ChangePosition.betweenPasses(Map.of());

    Follower(ConflictPolicy policy, int w) {
      trio = new Trio(policy);
      quorums = new Quorums(3, 1, w);
      begin(false);
    }

    void begin(boolean allKeys) {
      trio.coordinator.beginChanges(allKeys, quorums, this::take);
      trio.deliverAll();
    }

    void take(ChangePage page) {
      if (page instanceof ChangePage.Read read) {
        copy.putAll(read.keys());
        position = read.next();
      }
    }

    void ask(Consumer<ChangePage> then) {
      trio.coordinator.changes(position, quorums, then.andThen(this::take));
    }

    ChangePage page() {
      List<ChangePage> pages = new ArrayList<>();
      ask(pages::add);
      trio.deliverAll();
      assertThat(pages).hasSize(1);
      return pages.getFirst();
    }

    /// Returns the keys of the rest of a pass.
    List<Bytes> pass() {
      List<Bytes> keys = new ArrayList<>();
      ChangePage.Read read;
      do {
        read = (ChangePage.Read) page();
        keys.addAll(read.keys().keySet());
      } while (!read.endsPass());
      return keys;
    }

    Siblings of(Bytes key) {
      return copy.getOrDefault(key, Siblings.NONE);
    }
  }

  private static List<Bytes> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> utf8("k" + i)).toList();
  }

  @Test
  void aPassHasEachChangedKeyOnceAndNoOther() {
    keys(9).forEach(key -> trio.write(key, put("old"), 3));
    assertThat(follower.pass()).isEqualTo(keys(9));
    assertThat(follower.pass()).isEmpty();

    trio.write(utf8("k4"), put("new"), 3);
    assertThat(follower.pass()).containsExactly(utf8("k4"));
    follower.begin(true);
    assertThat(follower.pass()).isEqualTo(keys(9));
  }

  @Test
  void aDeleteIsFoundAfterItsTombstoneWasCollected() {
    var value = siblings(trio.write(put("v"), 3));
    follower.pass();
    trio.write(new Change.Delete(value.vector()), 3);
    trio.runAntiEntropy();
    assertThat(trio.disks.values()).allMatch(disk -> disk.contents().isEmpty());

    assertThat(follower.pass()).containsExactly(KEY);
    assertThat(follower.of(KEY).values()).isEmpty();
  }

  @Test
  void aWriteOfOneReplicaIsListedAgainIfThatReplicaFailsToGiveItsValue() {
    trio.issue(A, put("v"));
    follower.ask(_ -> {});
    while (trio.calls.poll() instanceof Trio.Call call) {
      boolean fails = call.to().equals(A) && call.request() instanceof Request.GetKeys;
      call.then().accept(fails ? new Reply.Unknown() : trio.answer(call));
    }
    assertThat(follower.of(KEY).values()).isEmpty();

    follower.pass();
    assertThat(follower.of(KEY).values()).containsExactly(utf8("v"));
  }

  @Test
  void aPassNeedsOneOfAnyWReplicas() {
    trio.down.add(A);
    assertThat(follower.page()).isInstanceOf(ChangePage.Read.class);
    trio.down.add(B);
    assertThat(follower.page()).isInstanceOf(ChangePage.TooFewReplicas.class);

    var ofSingleWrites = new Follower(ConflictPolicy.SIBLINGS, 1);
    ofSingleWrites.trio.down.add(A);
    assertThat(ofSingleWrites.page()).isInstanceOf(ChangePage.TooFewReplicas.class);
  }

  @Test
  void afterTheLossOfADiskAPassNeedsAsManyReplicasAsBefore() {
    var coordinator =
        new QuorumCoordinator(ConflictPolicy.SIBLINGS, trio.set.without(1, "c"), trio, trio.hints);
    trio.down.add(A);
    List<ChangePage> pages = new ArrayList<>();
    coordinator.changes(follower.position, follower.quorums, pages::add);
    trio.deliverAll();

    assertThat(pages).containsExactly(new ChangePage.TooFewReplicas());
  }

  @Test
  void aPassBeginsAgainIfTooFewOfItsReplicasAreLeft() {
    keys(9).forEach(key -> trio.write(key, put("v"), 3));
    trio.down.add(A);
    follower.page();
    trio.down.clear();
    trio.down.add(B);

    assertThat(follower.pass()).isEqualTo(keys(9));
  }

  @Test
  void newReplicasAreReadWholeAndOneOldReplicaIsNeededForTheDeletes() {
    trio.write(put("v"), 3);
    follower.pass();
    var retired = new Actor("z", 1);
    var mark = new Mark(1_000, 1);

    follower.position = ChangePosition.betweenPasses(Map.of(retired, mark));
    assertThat(follower.page()).isInstanceOf(ChangePage.PositionGone.class);

    follower.position = ChangePosition.betweenPasses(Map.of(retired, mark, A, mark));
    assertThat(follower.pass()).containsExactly(KEY);
    assertThat(follower.position.read()).containsOnlyKeys(A, B, C);
  }

  @ParameterizedTest
  @EnumSource
  void aPassHasEveryWriteThatWasAcknowledgedBeforeIt(ConflictPolicy policy) {
    int passes = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      int w = 1 + seed % 3;
      passes += new Model(seed, new Follower(policy, w), policy, w).run();
    }
    assertThat(passes).isGreaterThan(5 * SEEDS);
  }

  @Test
  void forgettingRemovedKeysIsCaught() {
    assertCaught(2, one -> one.trio.disks.values().forEach(disk -> disk.hidesRemovals = true));
  }

  @Test
  void readingTooFewReplicasIsCaught() {
    assertCaught(1, _ -> {});
  }

  private static void assertCaught(int writtenW, Consumer<Follower> flaw) {
    assertThatThrownBy(
            () -> {
              for (int seed = 0; seed < SEEDS; seed++) {
                var flawed = new Follower(ConflictPolicy.SIBLINGS, 2);
                flaw.accept(flawed);
                new Model(seed, flawed, ConflictPolicy.SIBLINGS, writtenW).run();
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("the copy of");
  }

  /// Writes, repairs and reads changes at random, while replicas fail and messages overtake others.
  private static final class Model {
    private final World world;
    private final long seed;
    private final Follower follower;
    private final Trio trio;
    private final ConflictPolicy policy;
    private final int w;
    private final Map<Bytes, Siblings> acknowledged = new TreeMap<>();
    private Map<Bytes, Siblings> beforePass = Map.of();
    private boolean isReading;
    private int passes;

    Model(long seed, Follower follower, ConflictPolicy policy, int w) {
      world = new World(seed);
      this.seed = seed;
      this.follower = follower;
      this.policy = policy;
      this.w = w;
      trio = follower.trio;
    }

    /// Returns the number of finished passes.
    int run() {
      for (int step = 0; step < 300; step++) {
        int action = world.between(0, 99);
        if (action < 35) {
          write(step);
        } else if (action < 75) {
          read();
        } else if (action < 85) {
          trio.replica(world.any(trio.set.members())).runAntiEntropy();
        } else if (action < 87) {
          trio.runAntiEntropy();
        } else {
          trio.down.clear();
          trio.set.members().stream().filter(_ -> world.chance(20)).forEach(trio.down::add);
        }
        for (int count = world.between(0, 12); count > 0 && !trio.calls.isEmpty(); count--) {
          var call = world.chance(30) ? trio.calls.removeLast() : trio.calls.removeFirst();
          call.then().accept(trio.answer(call));
        }
      }
      trio.down.clear();
      trio.runAntiEntropy();
      follower.pass();
      follower.pass();
      for (Bytes key : keys(8)) {
        var state = (Reply.State) trio.replica(A).answer(1, new Request.Get(key));
        assertCopyIs(key, state.siblings());
      }
      return passes;
    }

    private void write(int step) {
      Bytes key = world.any(keys(8));
      var context = acknowledged.getOrDefault(key, Siblings.NONE).vector();
      Bytes value = utf8("v" + step);
      Change change =
          switch (policy) {
            case COUNTER -> new Change.Increment(1);
            case ADD_WINS_SET -> new Change.Add(value);
            case SIBLINGS, LAST_WRITE_WINS_MAY_LOSE_DATA -> new Change.Put(value, context);
          };
      boolean deletes = policy != ConflictPolicy.COUNTER && world.chance(40);
      trio.coordinator.write(
          key,
          deletes ? new Change.Delete(context) : change,
          new Quorums(3, 1, w),
          step,
          outcome -> {
            if (outcome instanceof Outcome.Done(var siblings)) {
              acknowledged.merge(key, siblings, policy::merge);
            }
          });
    }

    private void read() {
      if (isReading) {
        return;
      }
      isReading = true;
      if (follower.position.pass().isEmpty()) {
        beforePass = Map.copyOf(acknowledged);
      }
      follower.ask(page -> {
        isReading = false;
        follower.take(page);
        if (page instanceof ChangePage.Read read && read.endsPass()) {
          passes++;
          beforePass.forEach(
              (key, written) -> assertCopyIs(key, policy.merge(follower.of(key), written)));
        }
      });
    }

    private void assertCopyIs(Bytes key, Siblings expected) {
      assertThat(policy.values(follower.of(key)))
          .as("the copy of %s with seed %d", key, seed)
          .isEqualTo(policy.values(expected));
    }
  }
}
