package io.ringhold.available;

import static io.ringhold.available.Trio.A;
import static io.ringhold.available.Trio.B;
import static io.ringhold.available.Trio.C;
import static io.ringhold.available.Trio.KEY;
import static io.ringhold.available.Trio.put;
import static io.ringhold.available.Trio.siblings;
import static io.ringhold.bytes.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuorumCoordinatorTest {
  private final Trio trio = new Trio(ConflictPolicy.SIBLINGS);

  @Test
  void withOneReplicaDownQuorumsOfTwoGoOn() {
    trio.down.add(A);
    assertThat(trio.write(put("v"), 2)).isInstanceOf(Outcome.Done.class);
    assertThat(siblings(trio.read(2)).values()).containsExactly(utf8("v"));
    assertThat(trio.read(3)).isInstanceOf(Outcome.NotApplied.class);
  }

  @Test
  void withTwoReplicasDownOnlyQuorumsOfOneGoOn() {
    trio.down.addAll(List.of(A, B));
    assertThat(trio.write(put("refused"), 2)).isInstanceOf(Outcome.NotApplied.class);
    assertThat(trio.write(put("v"), 1)).isInstanceOf(Outcome.Done.class);
    assertThat(siblings(trio.read(1)).values()).containsExactly(utf8("v"));
  }

  @Test
  void hintsDoNotCountForW() {
    trio.down.addAll(List.of(B, C));
    assertThat(trio.write(put("v"), 2)).isInstanceOf(Outcome.Indeterminate.class);
    assertThat(trio.hints.bytes()).isPositive();
  }

  @Test
  void hintsAreDeliveredAsFarAsThereWasRoom() {
    trio.down.add(C);
    var context = VersionVector.EMPTY;
    for (var value : List.of("1", "2", "3")) {
      context = siblings(trio.write(new Change.Put(utf8(value), context), 2)).vector();
    }
    assertThat(trio.hints.dropped()).isEqualTo(1);
    trio.down.clear();
    trio.coordinator.handOff(1000);
    trio.deliverAll();
    assertThat(trio.at(C).values()).containsExactly(utf8("2"));
    assertThat(trio.hints.bytes()).isZero();
  }

  @Test
  void oldHintsAreDropped() {
    trio.down.add(C);
    trio.write(put("v"), 2);
    trio.coordinator.handOff(1001);
    assertThat(trio.calls).isEmpty();
    assertThat(trio.hints.bytes()).isZero();
    assertThat(trio.hints.dropped()).isEqualTo(1);
  }

  @Test
  void equalReplicasSendTheirValueOnce() {
    trio.write(put("v"), 3);
    trio.delivered.clear();
    trio.read(3);
    assertThat(trio.delivered)
        .containsExactly(
            new Request.Get(KEY), new Request.GetDigest(KEY), new Request.GetDigest(KEY));
  }

  @Test
  void aReadRepairsAlsoTheReplicasThatItDidNotWaitFor() {
    trio.issue(A, put("a"));
    trio.issue(C, put("c"));
    assertThat(siblings(trio.read(1)).values()).containsExactly(utf8("a"));
    for (var actor : trio.set.members()) {
      assertThat(trio.at(actor).values()).containsExactly(utf8("a"), utf8("c"));
    }
  }

  @Test
  void aDeleteThatIsCollectedDuringAReadStillCounts() {
    var old = trio.issue(B, put("old"));
    trio.issue(C, new Change.Delete(old.vector()));
    var outcomes = new ArrayList<Outcome>();
    trio.coordinator.read(KEY, new Quorums(3, 3, 1), outcomes::add);
    var toC = trio.calls.removeLast();
    // A has never heard of the key, and B still has the value. C will answer like A.
    var toA = trio.calls.remove();
    toA.then().accept(trio.answer(toA));
    var toB = trio.calls.remove();
    toB.then().accept(new Reply.State(old));
    trio.runAntiEntropy();
    toC.then().accept(trio.answer(toC));
    assertThat(siblings(outcomes.getFirst()).values()).isEmpty();
  }

  @Test
  void aScanMergesReplicasThatHaveDifferentKeysPageByPage() {
    List.of("a", "c", "e", "f").forEach(key -> trio.issue(A, utf8(key), put("of A"), 0));
    List.of("b", "c", "d", "g").forEach(key -> trio.issue(B, utf8(key), put("of B"), 0));
    List<String> all = List.of("a1", "b1", "c2", "d1", "e1", "f1", "g1");

    assertThat(scan(Range.ALL)).isEqualTo(all);
    assertThat(scan(new Range(new KeyRange(utf8("b"), utf8("g")), true)))
        .isEqualTo(all.subList(1, 6).reversed());
  }

  /// Each key with the number of its values.
  private List<String> scan(Range range) {
    var pages = new ArrayList<Reply.Page>();
    trio.coordinator.scan(
        new Request.GetRange(range, 2),
        new Quorums(3, 2, 2),
        page -> pages.add(page.orElseThrow()));
    trio.deliverAll();
    var found = new ArrayList<String>();
    pages
        .getFirst()
        .keys()
        .forEach((key, siblings) ->
            found.add(new String(key.array(), UTF_8) + siblings.values().size()));
    if (pages.getFirst().next() instanceof Bytes next) {
      found.addAll(scan(range.startingAt(next)));
    }
    return found;
  }
}
