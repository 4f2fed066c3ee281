package io.ringhold.verify.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.fixtures.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FaultOrderTest {
  private static final Fault LEADER = fault(FaultKind.KILL, "leader", 20);
  private static final Fault ALL = fault(FaultKind.KILL, "all", 1);
  private static final Fault PAUSE = fault(FaultKind.PAUSE, "any", 3);
  private static final List<Fault> FAULTS = List.of(LEADER, ALL, PAUSE);

  private final Random random = new Random(Seeds.next("FaultOrderTest"));
  private final Set<Fault> took = new HashSet<>();
  private final FaultOrder order = new FaultOrder(FAULTS, took::contains, random);

  private static Fault fault(FaultKind kind, String name, int weight) {
    return new Fault(kind, name, weight, (_, _) -> {});
  }

  private List<Fault> draw(int times) {
    List<Fault> drawn = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      Fault fault = order.draw();
      took.add(fault);
      drawn.add(fault);
    }
    return drawn;
  }

  @Test
  void eachFaultComesOnceBeforeAnyComesAgainAndOneOfEachKindFirst() {
    List<Fault> drawn = draw(3);
    assertThat(drawn).containsExactlyInAnyOrderElementsOf(FAULTS);
    assertThat(drawn.subList(0, 2))
        .extracting(Fault::kind)
        .contains(FaultKind.KILL, FaultKind.PAUSE);
  }

  @Test
  void aKindThatCameAboutByAnotherFaultLeavesItsTurnToTheOthers() {
    Fault join = fault(FaultKind.MEMBERSHIP, "join", 1);
    Fault drain = fault(FaultKind.MEMBERSHIP, "drain", 1);
    for (int seed = 0; seed < 20; seed++) {
      took.clear();
      var order =
          new FaultOrder(List.of(join, drain, ALL, PAUSE), took::contains, new Random(seed));
      Fault first = order.draw();
      took.addAll(List.of(join, first.kind() == FaultKind.MEMBERSHIP ? join : first));
      assertThat(order.draw().kind()).isNotIn(FaultKind.MEMBERSHIP, first.kind());
    }
  }

  @Test
  void aSplitComesBeforeTheSlowChangesOfTheCluster() {
    Fault split = fault(FaultKind.SPLIT, "split", 1);
    Fault wipe = fault(FaultKind.WIPE, "disk", 1);
    Fault join = fault(FaultKind.MEMBERSHIP, "join", 1);
    for (int seed = 0; seed < 20; seed++) {
      var order = new FaultOrder(List.of(wipe, join, split), took::contains, new Random(seed));
      assertThat(List.of(order.draw(), order.draw(), order.draw()))
          .containsExactly(split, join, wipe);
    }
  }

  @Test
  void thenTheyComeAsOftenAsTheirWeightsSay() {
    draw(3);
    assertThat(draw(1_000).stream().filter(LEADER::equals).count()).isBetween(700L, 950L);
  }

  /// And does not keep the others from theirs.
  @Test
  void oneThatCouldNotHappenHasAnotherTurnSoon() {
    List<Fault> drawn = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Fault fault = order.draw();
      drawn.add(fault);
      if (!fault.equals(ALL)) {
        took.add(fault);
      }
    }
    assertThat(drawn.stream().filter(ALL::equals).count()).isBetween(49L, 70L);
    assertThat(drawn.subList(50, 100)).contains(LEADER);
  }

  @Test
  void aReopeningComesAgainOnlyAfterEveryKind() {
    Fault reopen = fault(FaultKind.REOPEN, "follower", 1);
    List<Fault> all = List.of(reopen, LEADER, ALL, PAUSE);
    assertThat(FaultOrder.standsBack(reopen, all, took::contains, false)).isFalse();
    took.addAll(List.of(reopen, LEADER));
    assertThat(FaultOrder.standsBack(reopen, all, took::contains, false)).isTrue();
    assertThat(FaultOrder.standsBack(LEADER, all, took::contains, false)).isFalse();
    took.add(PAUSE);
    assertThat(FaultOrder.standsBack(reopen, all, took::contains, false)).isFalse();
  }

  @Test
  void inOvertimeOnlyMissingKindsBegin() {
    List<Fault> all = List.of(LEADER, ALL, PAUSE);
    took.add(LEADER);
    assertThat(all)
        .filteredOn(fault -> !FaultOrder.standsBack(fault, all, took::contains, true))
        .containsExactly(PAUSE);
    assertThat(FaultOrder.lacksAKind(all, took::contains)).isTrue();
    took.add(PAUSE);
    assertThat(FaultOrder.lacksAKind(all, took::contains)).isFalse();
  }
}
