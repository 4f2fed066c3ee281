package io.ringhold.available;

import static io.ringhold.available.Trio.A;
import static io.ringhold.available.Trio.B;
import static io.ringhold.available.Trio.C;
import static io.ringhold.available.Trio.KEY;
import static io.ringhold.available.Trio.put;
import static io.ringhold.available.Trio.siblings;
import static io.ringhold.bytes.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ReplicaTest {
  private final Trio trio = new Trio(ConflictPolicy.SIBLINGS);

  @Test
  void aFullReplicaPullsDeletesPastTheValuesThatItSkipsAndFetchesThoseWhenItHasRoom() {
    var value = siblings(trio.write(put("v"), 3));
    var keys = IntStream.range(0, 100).mapToObj(i -> utf8("k" + i)).toList();
    keys.forEach(key -> trio.issue(A, key, put("new"), 0));
    trio.issue(A, new Change.Delete(value.vector()));
    trio.isFull = true;
    Replica full = trio.replica(C);
    var _ = full.takeRound();
    full.runAntiEntropy();
    trio.deliverAll();
    assertThat(full.hasValue(KEY)).isFalse();
    assertThat(keys).noneMatch(full::hasValue);
    assertThat(full.takeRound()).isFalse();

    full.runAntiEntropy();
    assertThat(trio.calls).noneMatch(call -> call.to().equals(A));

    trio.isFull = false;
    trio.runAntiEntropy();
    assertThat(keys).allMatch(full::hasValue);
    assertThat(full.takeRound()).isTrue();
  }

  @Test
  void aTombstoneStaysUntilEveryReplicaHasConfirmedIt() {
    var value = siblings(trio.write(put("v"), 3));
    trio.runAntiEntropy();
    trio.down.add(C);
    trio.write(new Change.Delete(value.vector()), 2);
    trio.runAntiEntropy();
    assertThat(trio.at(A).all()).hasSize(1);
    trio.down.clear();
    trio.runAntiEntropy();
    assertThat(trio.disks.values()).allMatch(disk -> disk.contents().isEmpty());
  }

  @Test
  void afterTheCollectionOldCopiesStayDeadAndOldContextsSpareNewWrites() {
    var old = trio.issue(A, put("old"));
    trio.issue(A, new Change.Delete(old.vector()));
    trio.runAntiEntropy();
    trio.replica(B).answer(1, new Request.Merge(KEY, old));
    assertThat(trio.at(B).all()).isEmpty();
    trio.issue(A, put("new"));
    assertThat(trio.issue(A, new Change.Delete(old.vector())).values())
        .containsExactly(utf8("new"));
  }

  @Test
  void aKeyWithoutSiblingsKeepsItsVectorUntilSeenCoversIt() {
    trio.runAntiEntropy();
    var old = trio.issue(A, put("old"));
    trio.replica(B).answer(1, new Request.Merge(KEY, new Siblings(old.vector(), List.of())));
    trio.replica(B).runAntiEntropy();
    trio.replica(B).answer(1, new Request.Merge(KEY, old));
    assertThat(trio.at(B).all()).isEmpty();
  }

  /// With last write wins, a delete and a put can each defeat the other, on different replicas.
  @Test
  void aValueThatOneReplicaHasDroppedWithoutATombstoneIsDroppedByAll() {
    var value = trio.issue(A, put("v"));
    trio.runAntiEntropy();
    trio.replica(B).answer(1, new Request.Merge(KEY, new Siblings(value.vector(), List.of())));
    trio.replica(B).runAntiEntropy();
    assertThat(trio.disks.get(B)).extracting(Disk::contents).isEqualTo(Map.of());

    trio.runAntiEntropy();

    assertThat(trio.disks.values()).allMatch(disk -> disk.contents().isEmpty());
  }

  @Test
  void aTicketIsSpentEvenByARequestThatIsRefused() {
    var ticket = (Reply.Ticket) trio.replica(A).answer(1, new Request.Reserve(false));
    var issue = new Request.Issue(ticket.number(), KEY, put("v"), 0);
    assertThat(trio.replica(A).answer(2, issue)).isEqualTo(new Reply.WrongEpoch(1));
    trio.replica(A).adopt(trio.set.finish(2));
    assertThat(trio.replica(A).answer(2, issue)).isEqualTo(new Reply.Unknown());
  }

  @Test
  void aPageOfAnOldEpochIsIgnored() {
    trio.issue(C, put("v"));
    trio.replica(A).runAntiEntropy();
    while (!(trio.calls.getFirst().request() instanceof Request.GetPage)) {
      var call = trio.calls.remove();
      call.then().accept(trio.answer(call));
    }
    trio.replica(A).adopt(trio.set.without(2, "c"));
    trio.deliverAll();
    assertThat(trio.delivered).last().isInstanceOf(Request.GetPage.class);
    assertThat(trio.disks.get(A)).extracting(Disk::contents).isEqualTo(Map.of());
  }

  @Test
  void aRoundWaitsForTheLeavesThatAreOnTheDisk() {
    trio.issue(C, put("v"));
    List<Runnable> prefetches = coldLeavesOf(A);
    Replica cold = trio.replica(A);
    var _ = cold.takeRound();

    cold.runAntiEntropy();
    trio.deliverAll();
    assertThat(trio.delivered).noneMatch(Request.GetPage.class::isInstance);
    assertThat(cold.takeRound()).isFalse();

    prefetches.removeFirst().run();
    trio.deliverAll();
    assertThat(cold.hasValue(KEY)).isTrue();
    assertThat(cold.takeRound()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSweepThatHasWaitedForTheDiskCollectsOnlyIfTheMembersAreTheSame(boolean membersChange) {
    var value = siblings(trio.write(put("v"), 3));
    trio.write(new Change.Delete(value.vector()), 3);
    // The others never get to collect, so A has nothing to pull from them.
    trio.disks.values().forEach(disk -> disk.defers = _ -> true);
    List<Runnable> prefetches = coldLeavesOf(A);
    trio.runAntiEntropy();
    // This pass began before all had confirmed the tombstone, and the next one begins after that.
    prefetches.removeFirst().run();
    trio.runAntiEntropy();
    assertThat(trio.at(A).all()).hasSize(1);
    assertThat(prefetches).hasSize(1);

    if (membersChange) {
      trio.replica(A).adopt(trio.set.without(2, "c"));
    }
    prefetches.removeFirst().run();

    assertThat(trio.snapshot(A).contents()).hasSize(membersChange ? 1 : 0);
  }

  private List<Runnable> coldLeavesOf(Actor actor) {
    List<Runnable> prefetches = new ArrayList<>();
    Objects.requireNonNull(trio.disks.get(actor)).defers = prefetches::add;
    return prefetches;
  }

  @Test
  void aRoundSkipsTheLeavesWhoseWritesHaveComeMeanwhile() {
    var late = new ArrayList<Request>();
    for (int i = 0; i < 100; i++) {
      var key = utf8("key" + i);
      late.add(new Request.Merge(key, ((Reply.State) trio.issue(A, key, put("v"), 0)).siblings()));
    }
    var _ = trio.replica(B).takeRound();
    trio.replica(B).runAntiEntropy();
    while (!(trio.calls.getFirst().request() instanceof Request.GetPage)) {
      var call = trio.calls.remove();
      call.then().accept(trio.answer(call));
    }

    late.forEach(merge -> trio.replica(B).answer(1, merge));
    trio.deliverAll();

    assertThat(trio.delivered).filteredOn(Request.GetPage.class::isInstance).hasSize(1);
    assertThat(trio.replica(B).takeRound()).isTrue();
  }

  @Test
  void aLargeLeafTravelsInPages() {
    var value = new Change.Put(Bytes.wrap(new byte[600_000]), VersionVector.EMPTY);
    var tree = new MerkleTree(1);
    IntStream.range(0, 1000)
        .mapToObj(i -> utf8("key" + i))
        .filter(key -> tree.leafOf(key) == 0)
        .limit(3)
        .forEach(key -> trio.issue(A, key, value, 0));
    trio.down.add(C);
    trio.runAntiEntropy();
    assertThat(trio.disks.values()).map(disk -> disk.contents().size()).containsExactly(3, 3, 0);
    assertThat(trio.delivered)
        .anyMatch(one -> one instanceof Request.GetPage page && page.from().length() > 0);
  }

  @Test
  void aRoundAsksForManyLeavesInEachRoundTrip() {
    var deep = new Trio(ConflictPolicy.SIBLINGS, 3);
    IntStream.range(0, 2000).forEach(i -> deep.issue(A, utf8("key" + i), put("v"), 0));

    deep.replica(B).runAntiEntropy();
    int roundTrips = 0;
    for (; !deep.calls.isEmpty(); roundTrips++) {
      for (int sent = deep.calls.size(); sent > 0; sent--) {
        var call = deep.calls.remove();
        call.then().accept(deep.answer(call));
      }
    }

    assertThat(deep.replica(B).digest()).isEqualTo(deep.replica(A).digest());
    assertThat(deep.delivered).hasSizeGreaterThan(1500);
    assertThat(roundTrips).isLessThan(100);
  }

  @Test
  void aKeyThatIsFullTakesOnlyWritesThatResolveIt() {
    IntStream.range(0, 1000).forEach(i -> trio.issue(A, put("v" + i)));
    assertThat(trio.write(put("more"), 1))
        .isInstanceOfSatisfying(
            Outcome.NotApplied.class,
            it -> assertThat(it.refusal().kind()).isEqualTo(Refusal.Kind.LIMIT_EXCEEDED));
    assertThat(trio.issue(A, new Change.Put(utf8("one"), trio.at(A).vector())).all()).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"SIBLINGS", "ADD_WINS_SET"})
  void aRestoreTakesAKeyBeyondAThousandValues(ConflictPolicy policy) {
    var replicas = new Trio(policy);
    IntStream.range(0, 1000).forEach(i -> replicas.issue(A, new Change.Restore(utf8("v" + i))));
    assertThat(replicas.write(new Change.Restore(utf8("more")), 3))
        .isInstanceOf(Outcome.Done.class);
    assertThat(replicas.at(C).values()).hasSize(1001);
  }

  @Test
  void aRestoredKeyStillFitsIntoAMessage() {
    var largest = new Change.Restore(Bytes.wrap(new byte[1 << 20]));
    IntStream.range(0, 14).forEach(_ -> trio.issue(A, largest));
    assertThat(trio.issue(A, KEY, largest, 0)).isInstanceOf(Reply.Refused.class);
  }

  @Test
  void aDiskThatGetsTheShardAgainIsAnotherActor() {
    var again = trio.set.without(2, "a").moveTo(3, List.of("a", "b", "c"));
    assertThat(again.actorOn("a")).contains(new Actor("a", 3));
    assertThatIllegalArgumentException().isThrownBy(() -> trio.replica(A).adopt(again));
    assertThatIllegalStateException().isThrownBy(() -> again.moveTo(4, List.of("b", "c")));
  }

  @Test
  void vectorsForgetRetiredActors() {
    var old = new VersionVector(0, List.of(new Dot(A, 7), new Dot(B, 3)));
    var withoutA = new VersionVector(2, List.of(new Dot(B, 1), new Dot(C, 0)));
    assertThat(old.join(withoutA))
        .isEqualTo(withoutA.join(old))
        .isEqualTo(new VersionVector(2, List.of(new Dot(B, 3), new Dot(C, 0))));
    assertThat(withoutA.covers(new Dot(A, 99))).isTrue();
    assertThat(withoutA.covers(new Dot(new Actor("a", 3), 1))).isFalse();
  }
}
