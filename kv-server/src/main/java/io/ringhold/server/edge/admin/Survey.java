package io.ringhold.server.edge.admin;

import com.google.common.collect.Maps;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.ReplicaStatus;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.Verbs;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What every node says of itself, asked at the same time. A node that does not answer is not in
/// it, which says nothing about that node but that.
public record Survey(ClusterState state, Map<String, StatusResponse> byStore) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  public static Survey of(ServingNode node) throws InterruptedException {
    ClusterState state = node.view().state();
    Map<String, StatusResponse> answers = new ConcurrentHashMap<>();
    List<Callable<Object>> asks =
        state.members().stream()
            .filter(member -> member.state() != Member.State.REMOVED)
            .map(member -> Executors.callable(() -> ask(node, member, answers)))
            .toList();
    try (ExecutorService perNode = Executors.newVirtualThreadPerTaskExecutor()) {
      perNode.invokeAll(asks);
    }
    return new Survey(state, answers);
  }

  private static void ask(ServingNode node, Member member, Map<String, StatusResponse> answers) {
    try {
      StatusResponse answer =
          node.peers()
              .admin(member.storeId(), Deadline.in(TIMEOUT))
              .status(StatusRequest.getDefaultInstance());
      if (answer.getStoreId().equals(member.storeId())) {
        answers.put(member.storeId(), answer);
      }
    } catch (StatusRuntimeException _) {
      // Not in the survey, then.
    }
  }

  /// What a disk says that it holds; null when it could not be asked.
  @Nullable List<Integer> heldBy(String storeId) {
    StatusResponse answer = byStore.get(storeId);
    return answer == null ? null : answer.getHeldList();
  }

  Verbs.Facts facts() {
    Set<Integer> led = leaders().map(ReplicaStatus::getShard).collect(Collectors.toSet());
    return new Verbs.Facts(
        List.copyOf(byStore.keySet()),
        Maps.transformValues(byStore, Survey::tableBytes),
        Maps.transformValues(byStore, StatusResponse::getDiskFreeBytes),
        IntStream.range(ClusterState.META, state.shards())
            .filter(shard -> !led.contains(shard))
            .boxed()
            .toList());
  }

  private static long tableBytes(StatusResponse answer) {
    return answer.getReplicasList().stream().mapToLong(ReplicaStatus::getTableBytes).sum();
  }

  /// The replicas that say that they lead.
  Stream<ReplicaStatus> leaders() {
    return byStore.values().stream()
        .flatMap(answer -> answer.getReplicasList().stream())
        .filter(replica -> replica.getRole() == ReplicaStatus.Role.LEADER);
  }
}
