package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.available.Actor;
import io.ringhold.available.ConflictPolicy;
import io.ringhold.available.Quorums;
import io.ringhold.available.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AvailablePlacementTest {
  private static final KeyspaceAdminCommands.Ceiling CEILING =
      new KeyspaceAdminCommands.Ceiling(100, 100);

  private ClusterState state =
      States.of(
              3,
              List.of("a", "b", "c", "d"),
              List.of(List.of("a", "b", "c"), List.of("b", "c", "d")))
          .withFeatureLevel(Feature.AVAILABLE_KEYSPACES.level());

  private KeyspaceAdminCommands verbs() {
    return KeyspaceAdminCommands.on(state, CEILING);
  }

  private ClusterDecision create(int n, int r, int w) {
    return verbs().available(verbs().create("carts", 0, 0), ConflictPolicy.SIBLINGS, n, r, w, "00");
  }

  /// As the meta group does.
  private void write(ClusterDecision decision) {
    ClusterState next = ((ClusterDecision.Accepted) decision).next();
    state = AvailablePlacement.follow(next);
    assertThat(state.epoch()).isEqualTo(next.epoch());
    assertThat(ClusterStateCodec.decode(ClusterStateCodec.encode(state))).isEqualTo(state);
  }

  private void become(String node, Member.State next) {
    write(new ClusterDecision.Accepted(state.with(state.node(node).orElseThrow().in(next))));
  }

  private AvailableLayout carts() {
    return Objects.requireNonNull(state.keyspace("carts").orElseThrow().available());
  }

  private void settle() {
    int id = state.keyspace("carts").orElseThrow().id();
    List<ReplicaSet> sets = carts().shards();
    var settled =
        IntStream.range(0, sets.size())
            .mapToObj(shard -> new AvailablePlacement.Settled(id, shard, sets.get(shard).epoch()));
    write(AvailablePlacement.reported(state, "", 0, settled.toList()));
  }

  private String store(String node) {
    return state.node(node).orElseThrow().storeId();
  }

  private void assertAtRest(int n) {
    assertThat(carts().shards()).allMatch(set -> !set.isChanging() && set.to().size() == n);
  }

  private static String reason(ClusterDecision decision) {
    return ((ClusterDecision.Refused) decision).reason();
  }

  @Test
  void aNewKeyspaceMovesNothingWhateverTheZonesAre() {
    var random = new Random(53);
    ClusterState empty = state;
    for (int run = 0; run < 300; run++) {
      List<Member> members = new ArrayList<>(empty.members());
      for (int node = random.nextInt(10, 21); node > 0; node--) {
        members.add(States.member("n" + node, "zone-" + random.nextInt(3)));
      }
      List<List<String>> all = members.stream().map(one -> List.of(one.name())).toList();
      state =
          States.of(1, members.stream().map(Member::name).toList(), all)
              .withMembers(members)
              .withFeatureLevel(Feature.AVAILABLE_KEYSPACES.level());
      write(create(3, 2, 2));
      assertAtRest(3);
    }
  }

  @Test
  void whatCannotBeKeptIsRefused() {
    assertThat(reason(create(5, 0, 0))).isEqualTo("TOO_FEW_NODES");
    assertThat(reason(create(3, 4, 0))).isEqualTo("LIMIT_EXCEEDED");
    assertThat(reason(create(-1, 0, 0))).isEqualTo("LIMIT_EXCEEDED");
    assertThat(reason(verbs().setQuorums("default", 0, 1, 1))).isEqualTo("WRONG_MODE");
    write(create(0, 0, 0));
    assertThat(carts().quorums()).isEqualTo(new Quorums(3, 2, 2));
    assertThat(reason(verbs().setQuota("carts", new KeyspaceSize(1, 1)))).isEqualTo("WRONG_MODE");
  }

  @Test
  void aDrainedNodeKeepsItsReplicasUntilTheChangeIsSettled() {
    write(create(3, 2, 2));
    assertAtRest(3);

    become("a", Member.State.DRAINING);
    assertThat(carts().isOn(store("a"))).isTrue();
    settle();

    assertThat(carts().isOn(store("a"))).isFalse();
    assertAtRest(3);
  }

  @Test
  void aRemovedDiskIsGivenUpAtOnce() {
    write(create(3, 2, 2));
    String lost = store("a");

    become("a", Member.State.REMOVED);

    assertThat(carts().isOn(lost)).isFalse();
    settle();
    assertAtRest(3);
  }

  @Test
  void nCanGoUpAndDown() {
    write(create(3, 1, 1));
    for (int n : List.of(4, 1, 2)) {
      write(verbs().setQuorums("carts", n, 0, 0));
      settle();
      settle();
      assertAtRest(n);
    }
  }

  @Test
  void aDamagedReplicaComesBackAsAnotherActor() {
    write(create(4, 1, 1));
    long lostThrough = state.epoch();

    write(AvailablePlacement.reported(state, store("a"), lostThrough, List.of()));

    assertThat(carts().shards())
        .allMatch(set -> set.actorOn(store("a")).orElseThrow().incarnation() > lostThrough);
  }

  @Test
  void theLastReplicaIsNeverGivenUp() {
    write(create(1, 1, 1));
    ClusterState before = state;

    write(AvailablePlacement.reported(state, store("a"), state.epoch(), List.of()));

    assertThat(state).isEqualTo(before);
  }

  @Test
  void theLastCompleteReplicaIsReplacedOnlyByForce() {
    write(create(2, 1, 1));
    List<String> holders =
        carts().shards().getFirst().to().stream().map(one -> state.nameOf(one.store())).toList();
    write(replace(holders.getFirst()));

    String last = holders.getLast();
    assertThat(replace(last))
        .isInstanceOfSatisfying(
            ClusterDecision.Refused.class,
            it -> assertThat(it.message()).contains("carts", "--force"));
    assertThat(AdminCommands.on(state, 0).replaceByForce(last, "", allAnswerBut(last)))
        .isInstanceOf(ClusterDecision.Accepted.class);
    settle();
    settle();
    assertThat(replace(last)).isInstanceOf(ClusterDecision.Accepted.class);
  }

  /// With a new disk of the same node.
  private ClusterDecision replace(String node) {
    var disk = new Member(node, "new-" + node, "g", "r", "", "1", 99, Member.State.WAITING);
    write(NodeRegistration.introduce(state, disk));
    return AdminCommands.on(state, 0).replace(node, "", allAnswerBut(node));
  }

  private AdminCommands.Facts allAnswerBut(String node) {
    List<String> answering =
        state.belonging().filter(one -> !one.name().equals(node)).map(Member::storeId).toList();
    return new AdminCommands.Facts(answering, Map.of(), Map.of(), List.of());
  }

  @Test
  void onlyReplicasLeaveANodeInMaintenance() {
    write(create(1, 1, 1));
    become("a", Member.State.MAINTENANCE);
    assertThat(carts().isOn(store("a"))).isTrue();
    settle();
    assertThat(carts().isOn(store("a"))).isFalse();
    assertAtRest(1);
  }

  @Test
  void aNodeInMaintenanceKeepsReplicasThatHaveOthers() {
    write(create(2, 1, 1));
    AvailableLayout before = carts();
    become("a", Member.State.MAINTENANCE);
    assertThat(carts()).isEqualTo(before);
  }

  @Test
  void aShardWithoutACompleteReplicaIsUnavailable() {
    write(create(2, 1, 1));
    assertThat(health().level()).isEqualTo(RaftHealth.Level.WHOLE);
    List<String> holders = carts().shards().getFirst().to().stream().map(Actor::store).toList();
    assertThat(health(holders.getFirst()).level()).isEqualTo(RaftHealth.Level.AT_RISK);

    become(state.nameOf(holders.getFirst()), Member.State.REMOVED);

    assertThat(health(holders.getLast()).level()).isEqualTo(RaftHealth.Level.UNAVAILABLE);
    assertThat(health(holders.getLast()).advice().getFirst())
        .contains("carts", state.nameOf(holders.getLast()), "--force");
    assertThat(health().shards().getFirst().complete()).containsExactly(holders.getLast());
  }

  @Test
  void aShardIsNotWholeWhileAReplicaCatchesUp() {
    write(create(3, 2, 2));
    AvailableHealth health = health(store("a")::equals);
    assertThat(health.level()).isEqualTo(RaftHealth.Level.AT_RISK);
    assertThat(health.shards()).flatMap(AvailableHealth.Shard::behind).containsOnly(store("a"));
    assertThat(health.advice())
        .singleElement()
        .asString()
        .contains("keyspace carts on a may lack writes");
  }

  private AvailableHealth health(String... silent) {
    return health(_ -> false, silent);
  }

  private AvailableHealth health(Predicate<String> catchesUp, String... silent) {
    List<AvailableHealth.Open> open =
        state
            .belonging()
            .map(Member::storeId)
            .filter(one -> !List.of(silent).contains(one))
            .flatMap(store ->
                IntStream.range(0, carts().shards().size())
                    .mapToObj(shard ->
                        new AvailableHealth.Open(store, "carts", shard, catchesUp.test(store))))
            .toList();
    return AvailableHealth.of(state, open);
  }

  @Test
  void aDroppedKeyspaceHasNoReplicasAndIsRemembered() {
    write(create(3, 2, 2));
    assertThat(KeyspaceAdminCommands.wasAvailable(state, "carts")).isFalse();

    write(verbs().drop("carts"));
    become("a", Member.State.DRAINING);

    assertThat(AvailablePlacement.where(state, _ -> true)).isEmpty();
    assertThat(state.keyspaces().getLast().available())
        .extracting(AvailableLayout::shards)
        .isEqualTo(List.of());
    assertThat(KeyspaceAdminCommands.wasAvailable(state, "carts")).isTrue();
  }
}
