package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.ShardCount;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.membership.Parallel;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.time.Time;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Answers the questions for this node's counts of keys. Each quota has a [Census] of its own, so
/// that it never waits for the first count of a larger keyspace. All read the same counters.
final class NodeCounts {
  private final Supplier<Census> newCensus;
  private final Census ofAll;
  private final Map<Integer, Census> byQuota = new ConcurrentHashMap<>();

  NodeCounts(LongSupplier nowMs) {
    Executor threads =
        Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("census").factory());
    var ofQuotas = new CountPacer(Time.SYSTEM);
    this.newCensus = () -> new Census(Time.SYSTEM, ofQuotas, nowMs, threads);
    this.ofAll = new Census(Time.SYSTEM, new CountPacer(Time.SYSTEM), nowMs, threads);
  }

  List<ShardCount> all(ServingNode node) throws InterruptedException {
    return ofAll.of(CensusSources.of(node, node.view().state().keyspaces()));
  }

  List<ShardCount> ofQuotas(ServingNode node, List<Integer> keyspaceIds)
      throws InterruptedException {
    List<Keyspace> all = node.view().state().keyspaces();
    byQuota.keySet().retainAll(all.stream().map(Keyspace::id).collect(Collectors.toSet()));
    var counts =
        Parallel.ask(
            all.stream()
                .filter(
                    keyspace -> keyspace.available() == null && keyspaceIds.contains(keyspace.id()))
                .toList(),
            keyspace ->
                byQuota
                    .computeIfAbsent(keyspace.id(), _ -> newCensus.get())
                    .of(CensusSources.of(node, List.of(keyspace))));
    return counts.values().stream().flatMap(List::stream).toList();
  }
}
