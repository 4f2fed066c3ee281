package io.ringhold.server.raft.replica;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.Command;
import io.ringhold.storage.Shard;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// Holds the [ReplicaLifecycle] of every shard that this node has seen, by shard and by group id.
public final class ReplicaRegistry {
  private final Function<ShardGroup, ReplicaLifecycle> absent;
  private final Map<Integer, ReplicaLifecycle> byShard = new ConcurrentSkipListMap<>();

  private final Map<ByteString, ReplicaLifecycle> byGroup = new ConcurrentHashMap<>();

  public ReplicaRegistry(Function<ShardGroup, ReplicaLifecycle> absent) {
    this.absent = absent;
  }

  public ReplicaLifecycle of(ShardGroup group) {
    ReplicaLifecycle local = byShard.computeIfAbsent(group.shard(), _ -> absent.apply(group));
    byGroup.put(RaftGroupId.valueOf(group.id()).toByteString(), local);
    return local;
  }

  public @Nullable ReplicaLifecycle of(int shard) {
    return byShard.get(shard);
  }

  public @Nullable ReplicaLifecycle of(ByteString groupId) {
    return byGroup.get(groupId);
  }

  /// Creates this node's replica of a newly split-off shard from its parent's store, if it is new.
  public void splitOff(Command.Split split, long term, Shard store, Bytes attachment)
      throws IOException {
    of(new ShardGroup(split.child(), split.group(), List.of()))
        .splitOff(split, term, store, attachment);
  }

  public List<Replica> replicas() {
    return byShard.values().stream().flatMap(local -> Stream.ofNullable(local.replica())).toList();
  }

  /// Returns this node's replicas, without those that its startup is still opening.
  public List<Replica> startedReplicas() {
    return byShard.values().stream()
        .flatMap(local -> Stream.ofNullable(local.startedReplica()))
        .toList();
  }

  /// Whether the node has yet to open some replica that it held when it started.
  public boolean isStarting() {
    return !startingShards().isEmpty();
  }

  public List<Integer> startingShards() {
    return byShard.entrySet().stream()
        .filter(one -> one.getValue().isStarting())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns the shards that this node should serve and does not, each with the reason.
  public Map<Integer, String> quarantined() {
    Map<Integer, String> quarantined = new TreeMap<>();
    byShard.forEach((shard, local) -> {
      String why = local.state().quarantine();
      if (why != null) {
        quarantined.put(shard, why);
      }
    });
    return quarantined;
  }

  /// Interrupts the downloads of new replicas, except those of these shards.
  public void copyOnly(Set<Integer> shards) {
    byShard.forEach((shard, local) -> {
      if (!shards.contains(shard)) {
        local.stopCopying();
      }
    });
  }

  /// Returns the shards whose replica here is damaged. The cluster controller has to replace them,
  /// because a replica must not be emptied while it is a voter; see [ReplicaLifecycle#drop].
  public Set<Integer> damaged() {
    return byShard.entrySet().stream()
        .filter(local -> local.getValue().state() instanceof ReplicaState.Damaged)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
