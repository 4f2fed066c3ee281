package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.Amount;
import io.ringhold.api.admin.v1.Amount.Accuracy;
import io.ringhold.api.admin.v1.ContentsResponse;
import io.ringhold.api.admin.v1.ShardCount;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.ring.Sharding;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.wire.Responses;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Sums the per-shard key and byte counts of all nodes into totals for each keyspace.
public final class KeyspaceTotals {
  private static final Amount NOTHING = Amount.newBuilder().setAccuracy(Accuracy.EXACT).build();
  private static final Amount MISSING = Amount.newBuilder().setAccuracy(Accuracy.PARTIAL).build();

  private KeyspaceTotals() {}

  public static ContentsResponse of(ServingNode node) throws InterruptedException {
    NodeStatusSurvey survey =
        NodeStatusSurvey.of(node, StatusRequest.newBuilder().setCounts(true).build());
    return of(
        survey.state().keyspaces(),
        survey.state().sharding(),
        survey.byStore().values().stream().flatMap(one -> one.getCountsList().stream()).toList());
  }

  static ContentsResponse of(List<Keyspace> keyspaces, Sharding strong, List<ShardCount> counts) {
    Map<KeyCountCache.Part, Amount> parts =
        counts.stream()
            .collect(
                Collectors.toMap(
                    KeyspaceTotals::part, ShardCount::getAmount, KeyspaceTotals::either));
    var answer = ContentsResponse.newBuilder().setTotal(NOTHING);
    for (Keyspace keyspace : keyspaces) {
      if (!keyspace.dropped()) {
        Sharding sharding = keyspace.available() == null ? strong : AvailableLayout.SHARDING;
        Amount amount =
            IntStream.range(0, sharding.starts().size())
                .mapToObj(
                    shard -> new KeyCountCache.Part(keyspace.id(), shard, sharding.arcOf(shard)))
                .map(part -> parts.getOrDefault(part, MISSING))
                .reduce(NOTHING, KeyspaceTotals::plus);
        answer.addKeyspacesBuilder().setKeyspace(keyspace.name()).setAmount(amount);
        answer.setTotal(plus(answer.getTotal(), amount));
      }
    }
    return answer.build();
  }

  private static KeyCountCache.Part part(ShardCount count) {
    var arc = count.getArc();
    return new KeyCountCache.Part(count.getKeyspaceId(), arc.getShard(), Responses.arc(arc));
  }

  /// Picks the more accurate of two nodes' counts of one shard; EXACT is downgraded to ESTIMATE.
  private static Amount either(Amount one, Amount other) {
    Amount better = one.getAccuracyValue() <= other.getAccuracyValue() ? one : other;
    return plus(better, Amount.newBuilder().setAccuracy(Accuracy.ESTIMATE).build());
  }

  private static Amount plus(Amount one, Amount other) {
    return Amount.newBuilder()
        .setKeys(one.getKeys() + other.getKeys())
        .setBytes(one.getBytes() + other.getBytes())
        .setAccuracyValue(Math.max(one.getAccuracyValue(), other.getAccuracyValue()))
        .setAgeMs(Math.max(one.getAgeMs(), other.getAgeMs()))
        .build();
  }
}
