package io.ringhold.server.edge.admin;

import io.ringhold.available.Actor;
import io.ringhold.available.Gossip;
import io.ringhold.available.Range;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.available.AvailableNodeReport;
import io.ringhold.server.available.ShardId;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.KeyspaceCounter;
import io.ringhold.server.raft.replica.RangeCount;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Selects and reads the shards whose keys this node counts: the STRONG shards that it leads, and
/// the AVAILABLE shards whose first live replica it holds.
final class KeyCountSources {
  private static final int PAGE_ROWS = 1_000;
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(1);

  private KeyCountSources() {}

  static List<KeyCountCache.Source> of(ServingNode node, List<Keyspace> keyspaces) {
    List<KeyCountCache.Source> sources = new ArrayList<>();
    ClusterState state = node.view().state();
    // A split makes its new shard before the document has it.
    var led = node.ledShards().stream().filter(one -> one.shard() < state.shards()).toList();
    for (Keyspace keyspace : keyspaces) {
      if (keyspace.available() instanceof AvailableLayout available) {
        IntStream.range(0, available.shards().size())
            .mapToObj(shard -> new Leaderless(node.available(), keyspace, available, shard))
            .filter(source -> source.isCountedBy(node.self().storeId()))
            .forEach(sources::add);
      } else if (!keyspace.dropped()) {
        for (Replica replica : led) {
          Arc arc = state.sharding().arcOf(replica.shard());
          var part = new KeyCountCache.Part(keyspace.id(), replica.shard(), arc);
          // Asking keeps the counter alive while the cache is busy with other shards.
          var _ = replica.counts().of(keyspace.id(), arc);
          sources.add(new Led(part, keyspace, replica));
        }
      }
    }
    return sources;
  }

  private record Led(KeyCountCache.Part part, Keyspace keyspace, Replica replica)
      implements KeyCountCache.Source {
    @Override
    public long version() {
      return replica.lastVersion();
    }

    @Override
    public boolean isExact() {
      return replica.stats().lag() == 0 && replica.arc().covers(part.arc());
    }

    /// Counts a page of keys from the local store alone, as counting must cause no Raft write.
    @Override
    public Optional<KeyCountCache.Page> page(Bytes from, long nowMs) {
      try {
        KeyspaceCounter counter = counter();
        RangeCount page = counter.page(keyspace.storageKey(from), nowMs);
        Bytes next = counter.isLast(page) ? null : Keyspace.userKey(page.to());
        return replica.arc().covers(part.arc())
            ? Optional.of(new KeyCountCache.Page(page.size(), page.expiresAtMs(), next))
            : Optional.empty();
      } catch (StorageException _) {
        return Optional.empty(); // it was closed meanwhile, or has damage that the scrub reports
      }
    }

    @Override
    public boolean isCheap(long nowMs) {
      try {
        return counter().isCheap(nowMs);
      } catch (StorageException _) {
        return false; // an estimate fails as well, or costs little
      }
    }

    @Override
    public Optional<KeyCountCache.Page> estimate(int blocks, long nowMs) {
      try {
        RangeCount all = counter().estimate(blocks, nowMs);
        return replica.arc().covers(part.arc())
            ? Optional.of(new KeyCountCache.Page(all.size(), all.expiresAtMs(), null))
            : Optional.empty();
      } catch (StorageException _) {
        return Optional.empty();
      }
    }

    private KeyspaceCounter counter() {
      return replica.counts().of(keyspace.id(), part.arc());
    }
  }

  private record Leaderless(
      AvailableNode node, Keyspace keyspace, AvailableLayout available, int shard)
      implements KeyCountCache.Source {
    boolean isCountedBy(String storeId) {
      return available.shards().get(shard).from().stream()
          .map(Actor::store)
          .filter(store -> node.report().gossip().get(store) != Gossip.State.DOWN)
          .min(Comparator.naturalOrder())
          .equals(Optional.of(storeId));
    }

    @Override
    public KeyCountCache.Part part() {
      return new KeyCountCache.Part(keyspace.id(), shard, AvailableLayout.SHARDING.arcOf(shard));
    }

    @Override
    public long version() {
      return node.report().replicas().stream()
          .filter(held -> held.shard() == shard && held.keyspace().equals(keyspace.name()))
          .mapToLong(AvailableNodeReport.Held::digest)
          .findAny()
          .orElse(0);
    }

    /// Returns false: this replica may have missed a write, which its version would not show.
    @Override
    public boolean isExact() {
      return false;
    }

    @Override
    public Optional<KeyCountCache.Page> page(Bytes from, long nowMs) throws InterruptedException {
      var id = new ShardId(keyspace.id(), shard);
      var call =
          new AvailableNode.Call(id, available, available.quorums(), Deadline.in(PAGE_TIMEOUT));
      var rest = new Range(new KeyRange(from, null), false);
      try {
        return node.scan(call, new Request.GetRange(rest, PAGE_ROWS)).map(this::count);
      } catch (Failure _) {
        return Optional.empty(); // the node is overloaded, and clients come first
      }
    }

    private KeyCountCache.Page count(Reply.Page page) {
      KeyspaceSize size = KeyspaceSize.NONE;
      for (var row : page.keys().entrySet()) {
        List<Bytes> values = available.policy().values(row.getValue());
        if (!values.isEmpty()) {
          long bytes = row.getKey().length() + values.stream().mapToLong(Bytes::length).sum();
          size = size.plus(new KeyspaceSize(bytes, 1));
        }
      }
      return new KeyCountCache.Page(size, Versioned.NEVER, page.next());
    }
  }
}
