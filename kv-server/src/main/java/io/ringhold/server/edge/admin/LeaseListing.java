package io.ringhold.server.edge.admin;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.LocksRequest;
import io.ringhold.api.admin.v1.LocksResponse;
import io.ringhold.api.admin.v1.LocksResponse.Lock;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Leases;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.wire.Responses;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// Lists the held leases (client locks) of the shards that this node leads, or of the cluster.
public final class LeaseListing {
  private static final int LISTED = 200;
  private static final int HOLDER_BYTES = 100;
  private static final Comparator<Lock> ORDER =
      Comparator.comparing(Lock::getKeyspace)
          .thenComparing(Lock::getKey, ByteString.unsignedLexicographicalComparator());

  private LeaseListing() {}

  public static LocksResponse ofCluster(ServingNode node) throws InterruptedException {
    var request = LocksRequest.getDefaultInstance();
    return merge(
        NodeStatusSurvey.askAll(node, node.view().state(), admin -> admin.locks(request)).values());
  }

  static LocksResponse ofNode(ServingNode node) throws InterruptedException {
    List<LocksResponse> shards = new ArrayList<>();
    for (Replica replica : node.ledShards()) {
      // A leader that was replaced could list leases that have ended.
      if (replica.reader().awaitFresh(new ReadLevel.Linearizable(), CallRunner.deadline())
          == null) {
        shards.add(ofShard(replica, node.view().state().keyspaces()));
      }
    }
    return merge(shards);
  }

  private static LocksResponse ofShard(Replica replica, List<Keyspace> keyspaces) {
    var answer = LocksResponse.newBuilder().addShards(replica.shard());
    var leases =
        replica.stats().heldLeases().stream()
            .sorted(Comparator.comparing(Leases.Held::key))
            .toList();
    try (Snapshot snapshot = replica.snapshot()) {
      for (Keyspace keyspace : keyspaces) {
        if (!keyspace.dropped()) {
          Bytes prefix = keyspace.range().from();
          var own = leases.stream().filter(lease -> lease.key().startsWith(prefix)).toList();
          answer.setTotal(answer.getTotal() + own.size());
          own.stream()
              .limit(LISTED)
              .forEach(lease -> answer.addLocks(lock(keyspace, lease, snapshot)));
        }
      }
    }
    return answer.build();
  }

  private static Lock lock(Keyspace keyspace, Leases.Held lease, Snapshot snapshot) {
    Bytes holder =
        snapshot.get(lease.key()) instanceof Versioned stored && stored.version() == lease.token()
            ? stored.value()
            : Bytes.EMPTY;
    return Lock.newBuilder()
        .setKeyspace(keyspace.name())
        .setKey(Responses.wrap(Keyspace.userKey(lease.key())))
        .setHolder(Responses.wrap(holder.slice(0, Math.min(HOLDER_BYTES, holder.length()))))
        .setToken(lease.token())
        .setTtlMs(lease.ttlMs())
        .setAttachedKeys(lease.attachedKeys())
        .build();
  }

  private static LocksResponse merge(Collection<LocksResponse> parts) {
    var locks = parts.stream().flatMap(part -> part.getLocksList().stream());
    return LocksResponse.newBuilder()
        .addAllLocks(locks.sorted(ORDER).limit(LISTED).toList())
        .setTotal(parts.stream().mapToInt(LocksResponse::getTotal).sum())
        .addAllShards(
            parts.stream().flatMap(part -> part.getShardsList().stream()).sorted().toList())
        .build();
  }
}
