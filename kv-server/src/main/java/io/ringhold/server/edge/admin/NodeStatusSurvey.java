package io.ringhold.server.edge.admin;

import com.google.common.collect.Maps;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ReplicaStatus;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.server.cluster.AdminCommands;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The status responses of all nodes, collected in parallel. A node that does not respond is left
/// out, which does not prove that it is down.
public record NodeStatusSurvey(ClusterState state, Map<String, StatusResponse> byStore) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  public static NodeStatusSurvey of(ServingNode node) throws InterruptedException {
    return of(node, StatusRequest.getDefaultInstance());
  }

  public static NodeStatusSurvey of(ServingNode node, StatusRequest request)
      throws InterruptedException {
    ClusterState state = node.view().state();
    Map<String, StatusResponse> answers = askAll(node, state, admin -> admin.status(request));
    answers.entrySet().removeIf(answer -> !answer.getValue().getStoreId().equals(answer.getKey()));
    return new NodeStatusSurvey(state, answers);
  }

  /// Asks all nodes, and returns the answers that arrive, by store id.
  static <A> Map<String, A> askAll(
      ServingNode node, ClusterState state, Function<AdminGrpc.AdminBlockingStub, A> question)
      throws InterruptedException {
    Map<String, A> answers = new ConcurrentHashMap<>();
    List<Callable<Object>> asks =
        state.members().stream()
            .filter(member -> member.state() != Member.State.REMOVED)
            .map(Member::storeId)
            .map(store ->
                Executors.callable(() -> {
                  try {
                    answers.put(
                        store, question.apply(node.peers().admin(store, Deadline.in(TIMEOUT))));
                  } catch (StatusRuntimeException _) {
                    // The node is left out of the survey.
                  }
                }))
            .toList();
    try (ExecutorService perNode = Executors.newVirtualThreadPerTaskExecutor()) {
      perNode.invokeAll(asks);
    }
    return answers;
  }

  /// Returns the shards on a node's disk; null if the node did not answer or is not serving.
  @Nullable List<Integer> heldBy(String storeId) {
    StatusResponse answer = described().get(storeId);
    return answer == null ? null : answer.getHeldList();
  }

  /// Returns the responses that have disk figures, by store id. A node that starts or stops sends
  /// none, and its zeros would make the disk look both full and empty.
  private Map<String, StatusResponse> described() {
    return Maps.filterValues(
        byStore, answer -> answer.getReady() || answer.getDiskTotalBytes() > 0);
  }

  AdminCommands.Facts facts() {
    Set<Integer> led = leaders().map(ReplicaStatus::getShard).collect(Collectors.toSet());
    return new AdminCommands.Facts(
        List.copyOf(byStore.keySet()),
        Maps.transformValues(described(), NodeStatusSurvey::tableBytes),
        Maps.transformValues(
            described(),
            status -> Math.max(0, status.getDiskFreeBytes() - status.getDiskReserveBytes())),
        IntStream.range(ClusterState.META, state.shards())
            .filter(shard -> !led.contains(shard))
            .boxed()
            .toList());
  }

  /// Returns the size of one replica of each shard, as its leader reports it.
  Map<Integer, Long> shardBytes() {
    return leaders()
        .collect(
            Collectors.toMap(
                ReplicaStatus::getShard,
                replica -> replica.getTableBytes() + replica.getMemtableBytes(),
                Math::max));
  }

  private static long tableBytes(StatusResponse answer) {
    return answer.getReplicasList().stream().mapToLong(ReplicaStatus::getTableBytes).sum();
  }

  Stream<ReplicaStatus> leaders() {
    return byStore.values().stream()
        .flatMap(answer -> answer.getReplicasList().stream())
        .filter(replica -> replica.getRole() == ReplicaStatus.Role.LEADER);
  }
}
