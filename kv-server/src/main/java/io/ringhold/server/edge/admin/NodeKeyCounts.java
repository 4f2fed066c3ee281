package io.ringhold.server.edge.admin;

import io.ringhold.api.admin.v1.ShardCount;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.admin.KeyCountCache.LargeParts;
import io.ringhold.server.membership.ParallelCalls;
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

/// Serves this node's key counts. Each keyspace with a quota has its own [KeyCountCache], so that
/// it never waits for the first count of a larger keyspace. All read the same counters. Only the
/// counts for people may be estimates.
final class NodeKeyCounts {
  private final Supplier<KeyCountCache> newCache;
  private final KeyCountCache ofAll;
  private final Map<Integer, KeyCountCache> byQuota = new ConcurrentHashMap<>();

  NodeKeyCounts(LongSupplier nowMs) {
    Executor threads =
        Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("census").factory());
    var ofQuotas = new CountPacer(Time.SYSTEM);
    this.newCache =
        () -> new KeyCountCache(LargeParts.SCANNED, Time.SYSTEM, ofQuotas, nowMs, threads);
    this.ofAll =
        new KeyCountCache(
            LargeParts.ESTIMATED, Time.SYSTEM, new CountPacer(Time.SYSTEM), nowMs, threads);
  }

  List<ShardCount> all(ServingNode node) throws InterruptedException {
    return ofAll.of(KeyCountSources.of(node, node.view().state().keyspaces()));
  }

  List<ShardCount> ofQuotas(ServingNode node, List<Integer> keyspaceIds)
      throws InterruptedException {
    List<Keyspace> all = node.view().state().keyspaces();
    byQuota.keySet().retainAll(all.stream().map(Keyspace::id).collect(Collectors.toSet()));
    var counts =
        ParallelCalls.ask(
            all.stream()
                .filter(
                    keyspace -> keyspace.available() == null && keyspaceIds.contains(keyspace.id()))
                .toList(),
            keyspace ->
                byQuota
                    .computeIfAbsent(keyspace.id(), _ -> newCache.get())
                    .of(KeyCountSources.of(node, List.of(keyspace))));
    return counts.values().stream().flatMap(List::stream).toList();
  }
}
