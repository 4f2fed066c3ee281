package io.ringhold.server.recovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.States;
import io.ringhold.server.disk.ChecksummedFile;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.membership.ReplicaManifest;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.RecoveredShard;
import io.ringhold.storage.Shard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The cluster has the nodes `a` to `d`. Of the survivors, the first in that order decides.
class RecoveryCoordinatorTest {
  private final Map<String, Node> nodes = new ConcurrentHashMap<>();
  private final Set<String> running = ConcurrentHashMap.newKeySet();
  private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private volatile Runnable duringReplay = () -> {};
  @TempDir Path directory;

  @AfterEach
  void close() throws IOException {
    for (Node node : nodes.values()) {
      node.parts.close();
    }
  }

  @Test
  void survivorsThatReturnInTimeRecover() throws Exception {
    String plan = confirm("c", "d");
    now = now.plus(Confirmation.LIFETIME).minusSeconds(1);
    start("c", "d");

    assertThat(node("c").step()).isEqualTo(Outcome.DECIDED);
    assertThat(node("d").step()).isEqualTo(Outcome.DECIDED);
    assertThatThrownBy(() -> node("d").coordinator.cancel(plan)).hasMessageContaining("is decided");
  }

  @Test
  void aDiskThatWasGivenUpEndsTheConfirmationForGood() throws Exception {
    String plan = confirm("d");
    start("a", "d");
    assertThat(node("d").step()).isEqualTo(Outcome.RESUMED);

    running.remove("a");
    stopForAnEarlierPlan("d");
    assertThatThrownBy(() -> node("d").coordinator.confirm(plan))
        .hasMessageContaining("node a has answered");
    assertThat(confirm("d")).isNotEqualTo(plan);
    start("d");
    assertThat(node("d").step()).isEqualTo(Outcome.DECIDED);
  }

  @Test
  void aDiskThatReturnsDuringTheReplaysPreventsTheDecision() throws Exception {
    confirm("c", "d");
    start("a", "c", "d");
    running.remove("a");
    // The survey has found `a` lost by the time that the replay ends.
    duringReplay = () -> running.add("a");

    assertThat(node("c").step()).isEqualTo(Outcome.WAITS);
    running.remove("a");
    assertThat(node("c").step()).isEqualTo(Outcome.RESUMED);
  }

  /// The survivor was down, and cannot know whether the lost nodes have served meanwhile.
  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void aConfirmationExpiresAlsoIfTheClockIsSetBack(int direction) throws Exception {
    confirm("d");
    now = now.plus(Confirmation.LIFETIME.multipliedBy(direction));
    start("d");
    assertThat(node("d").step()).isEqualTo(Outcome.RESUMED);
  }

  @Test
  void neitherARestartNorARepetitionExtendsTheTime() throws Exception {
    String plan = confirm("c", "d");
    Instant end = now.plus(Confirmation.LIFETIME);
    now = end.minusSeconds(1);
    start("c", "d");
    node("d").coordinator.confirm(plan);
    assertThat(node("c").coordinator.confirmedUntil(plan)).contains(end);

    duringReplay = () -> now = end;
    assertThat(node("c").step()).isEqualTo(Outcome.WAITS);
    now = end.minusSeconds(1);
    start("c");
    assertThat(node("c").step()).isEqualTo(Outcome.RESUMED);
  }

  @Test
  void aSurvivorThatWasDownLearnsOfTheEndFromAnother() throws Exception {
    String plan = confirm("c", "d");
    start("a", "d");
    assertThat(node("d").step()).isEqualTo(Outcome.RESUMED);

    running.remove("a");
    start("c", "d");
    assertThatThrownBy(() -> node("d").survivor.stopFor(plan, List.of()))
        .hasMessageContaining("has ended");
    assertThat(node("c").step()).isEqualTo(Outcome.RESUMED);
  }

  @Test
  void anyNodeCancels() throws Exception {
    String plan = confirm("c", "d");
    start("a", "d");
    assertThatThrownBy(() -> node("a").coordinator.cancel("other"))
        .hasMessageContaining("no node that answers has a confirmation");
    assertThat(node("d").coordinator.confirmedUntil(plan)).isPresent();

    assertThat(node("a").coordinator.cancel(plan)).isEmpty();
    assertThat(node("a").coordinator.cancel(plan)).isEmpty();
    assertThatThrownBy(() -> node("a").coordinator.requireNotEnded(plan))
        .hasMessageContaining("cancelled");
    running.remove("a");
    start("c", "d");
    assertThat(node("c").step()).isEqualTo(Outcome.RESUMED);
    start("c");
    assertThat(node("d").step()).isEqualTo(Outcome.RESUMED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSurvivorThatHasReportedWaitsForTheOneThatDecides(boolean hasDecided) throws Exception {
    String plan = confirm("c", "d");
    start("c", "d");
    if (hasDecided) {
      assertThat(node("c").step()).isEqualTo(Outcome.DECIDED);
    } else {
      var _ = node("d").survivor.reportToPeer();
    }
    running.remove("c");
    start("d");

    assertThat(node("d").coordinator.cancel(plan)).containsExactly("c");
    assertThat(node("d").step()).isEqualTo(Outcome.WAITS);
    start("c");
    assertThat(node("d").step()).isEqualTo(hasDecided ? Outcome.DECIDED : Outcome.RESUMED);
    assertThat(node("c").files.endedPlans().containsKey(plan)).isEqualTo(!hasDecided);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSecondPlanThatEndsDoesNotGiveUpTheDeciderOfTheFirst(boolean hasDecided) throws Exception {
    String first = confirm("c", "d");
    start("c", "d");
    if (hasDecided) {
      assertThat(node("c").step()).isEqualTo(Outcome.DECIDED);
    } else {
      var _ = node("d").survivor.reportToPeer();
    }
    running.remove("c");
    node("d").survivor.stopFor("second", List.of(States.disk("d")));
    start("d");

    assertThat(node("d").coordinator.cancel("second")).containsExactly("c");
    assertThat(node("d").step()).isEqualTo(Outcome.WAITS);
    start("c");
    assertThat(node("d").step()).isEqualTo(hasDecided ? Outcome.DECIDED : Outcome.RESUMED);
    assertThat(node("c").files.endedPlans().containsKey(first)).isEqualTo(!hasDecided);
  }

  /// Otherwise `c` could still decide the first plan with the report that it has.
  @Test
  void aCrashWhileAThirdPlanIsStoredDoesNotForgetTheFirst() throws Exception {
    String first = confirm("c", "d");
    start("c", "d");
    var _ = node("d").survivor.reportToPeer();
    node("d").survivor.stopFor("second", List.of(States.disk("d")));
    RecoveryFiles.Stop second = node("d").files.stop().orElseThrow();
    node("d").survivor.stopFor("third", List.of(States.disk("d")));
    // The crash has come between the two files of the third plan.
    node("d").files.store(second);
    start("a", "b", "d");

    assertThat(node("d").step()).isEqualTo(Outcome.RESUMED);
    assertThat(node("c").files.endedPlans()).containsKey(first);
  }

  @Test
  void aConfirmationThatAnOlderVersionHasStoredEnds() throws Exception {
    String plan = confirm("d");
    storeAsOlderVersion("d", plan);
    start("d");

    assertThat(node("d").step()).isEqualTo(Outcome.WAITS);
    assertThat(node("d").step()).isEqualTo(Outcome.RESUMED);
  }

  @Test
  void afterAnOlderVersionASurvivorWaitsForThoseThatMayHaveDecided() throws Exception {
    String plan = confirm("c", "d");
    storeAsOlderVersion("c", plan);
    storeAsOlderVersion("d", plan);
    start("d");
    assertThat(List.of(node("d").step(), node("d").step())).containsOnly(Outcome.WAITS);

    start("c");
    assertThat(List.of(node("d").step(), node("d").step())).endsWith(Outcome.RESUMED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOlderVersionCanAskForTheStop(boolean hasDiskReturned) throws Exception {
    stopForAnEarlierPlan("d");
    node("d").survivor.stopFor(node("d").coordinator.plan().id(), List.of());
    if (hasDiskReturned) {
      start("a");
      assertThat(node("d").step()).isEqualTo(Outcome.WAITS);
      running.remove("a");
      assertThat(node("d").step()).isEqualTo(Outcome.RESUMED);
    } else {
      assertThat(node("d").step()).isEqualTo(Outcome.DECIDED);
    }
  }

  @Test
  void aCallThatOutlastsTheReleaseCannotStopTheDiskAgain() throws Exception {
    confirm("d");
    start("a", "d");
    assertThat(node("d").step()).isEqualTo(Outcome.RESUMED);

    assertThatThrownBy(() -> node("d").survivor.stopFor("late", List.of()))
        .hasMessageContaining("opens its replicas");
  }

  /// Confirms the plan for these survivors, which are down afterwards.
  private String confirm(String... survivors) throws Exception {
    for (String name : survivors) {
      stopForAnEarlierPlan(name);
    }
    RecoveryCoordinator asked = node(survivors[0]).coordinator;
    String plan = asked.plan().id();
    for (String name : survivors) {
      // In a first recovery, the dry run has no final reports.
      node(name)
          .files
          .store(new Confirmation("earlier", now, List.of(), false, Confirmation.Replaced.NONE));
      node(name).survivor.stopFor(plan, Stream.of(survivors).map(States::disk).toList());
    }
    running.clear();
    return plan;
  }

  /// These nodes have no Raft groups, so they report their copies only when they have stopped.
  private void stopForAnEarlierPlan(String name) throws Exception {
    start(name);
    node(name).survivor.stopFor("earlier", List.of());
    start(name);
  }

  private void storeAsOlderVersion(String name, String plan) throws IOException {
    Path files = node(name).files.directory();
    Files.delete(files.resolve("confirmation"));
    ChecksummedFile.write(files.resolve("stop"), List.of("ringhold recovery stop 1", plan));
  }

  private void start(String... names) throws Exception {
    for (String name : names) {
      if (nodes.get(name) instanceof Node node) {
        node.restart();
      } else {
        nodes.put(name, new Node(name));
      }
      running.add(name);
    }
  }

  private Node node(String name) {
    return requireNonNull(nodes.get(name));
  }

  private enum Outcome {
    WAITS,
    DECIDED,
    RESUMED
  }

  private final class Node {
    final Path root;
    final RecoveryFiles files;
    final NodeWithoutShards parts;
    final ServingNode serving;
    Survivor survivor;
    RecoveryCoordinator coordinator;

    Node(String name) throws Exception {
      root = Files.createDirectories(directory.resolve(name));
      files = RecoveryFiles.of(root, "id");
      parts = new NodeWithoutShards(root, States.disk(name));
      serving = parts.serving();
      try (Shard store = serving.raft().engine().openShard(ShardGroup.storeName(0))) {
        RecoveredShard.begin(store, 0, Arc.ALL, 1);
      }
      restart();
    }

    /// Forgets all that is not on the disk.
    private void restart() throws Exception {
      survivor =
          new Survivor(
              root,
              serving.view(),
              serving.raft(),
              ReplicaManifest.under(root),
              new DiskGuard(root, 0, 0),
              () -> now,
              _ -> {});
      coordinator = new RecoveryCoordinator(survivor, new Network(), () -> now);
    }

    Outcome step() throws Exception {
      boolean isOver = coordinator.advance() == null;
      Outcome onDisk =
          files.hasDecision()
              ? Outcome.DECIDED
              : files.stop().isEmpty() ? Outcome.RESUMED : Outcome.WAITS;
      assertThat(isOver).isEqualTo(onDisk != Outcome.WAITS);
      return onDisk;
    }
  }

  private interface Handler<T> {
    T handle(Node node) throws IOException;
  }

  private final class Network implements RecoveryPeers {
    /// The members that the present survey has asked.
    private final Set<String> asked = ConcurrentHashMap.newKeySet();

    @Override
    public Answer ask(String clusterId, Member member) {
      Optional<Answer> answer =
          call(
              member,
              node ->
                  node.files.decision().orElse(null) instanceof RecoveryDecision decision
                      ? new Decided(decision)
                      : new Reported(
                          RecoveryCodec.report(
                              RecoveryCodec.encode(node.survivor.reportToPeer()))));
      asked.add(member.name());
      if (asked.size() == 3) {
        duringReplay.run();
      }
      return answer.orElseGet(Lost::new);
    }

    @Override
    public boolean stop(String clusterId, Member member, String planId, List<String> survivors) {
      return call(
              member,
              node -> {
                node.survivor.stopFor(planId, survivors);
                return true;
              })
          .isPresent();
    }

    @Override
    public Optional<RecoveryStatus> status(String clusterId, Member member) {
      asked.clear();
      return call(member, node -> node.survivor.status());
    }

    @Override
    public Optional<RecoveryStatus> end(String clusterId, Member member, String plan, String why) {
      return call(
          member,
          node -> {
            node.survivor.endConfirmation(plan, why);
            return node.survivor.status();
          });
    }

    private <T> Optional<T> call(Member member, Handler<T> handler) {
      try {
        return running.contains(member.name())
            ? Optional.of(handler.handle(node(member.name())))
            : Optional.empty();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
