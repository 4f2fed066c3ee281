package io.ringhold.server.raft.recovery;

import com.google.common.primitives.UnsignedLongs;
import io.ringhold.ring.Arc;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import io.ringhold.server.shard.ShardCompactionFilter;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.shard.TransactionTrace;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Engine;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/// Applies all entries of a log to a checkpoint of its replica, also those that are not known to be
/// committed: the lost nodes may have acknowledged them.
final class LogReplay implements AutoCloseable {
  private static final int SAMPLED_KEYS = 10_000;

  private final Engine engine;
  private final Path directory;
  private final int shard;
  private final Shard store;
  private final ShardMachine machine;
  private final Map<String, Arc> arcs = new LinkedHashMap<>();
  private LogEntryProto voters = LogEntryProto.getDefaultInstance();

  /// @param directory the engine's scratch directory, into which `original` is checkpointed
  LogReplay(Engine engine, Path directory, int shard, Shard original) {
    this.engine = engine;
    this.directory = directory;
    this.shard = shard;
    original.checkpoint(directory.resolve(ShardGroup.storeName(shard)));
    this.store = open(ShardGroup.storeName(shard));
    this.machine = new ShardMachine(shard, store);
  }

  private Shard open(String name) {
    return engine.openShard(name, new ShardCompactionFilter(shard));
  }

  long nextIndex() {
    return store.applied().term() == 0 ? 0 : store.applied().index() + 1;
  }

  void noteVoters(@Nullable LogEntryProto entry) {
    if (entry != null
        && entry.hasConfigurationEntry()
        && (!voters.hasConfigurationEntry() || entry.getIndex() >= voters.getIndex())) {
      voters = entry;
    }
  }

  void apply(LogEntryProto logged) {
    noteVoters(logged);
    if (logged.getIndex() < nextIndex()) {
      return;
    }
    if (logged.getIndex() > nextIndex()) {
      throw new UnusableReplica("its log lacks the entry " + nextIndex());
    }
    if (!logged.hasStateMachineLogEntry()) {
      machine.advance(logged.getTerm(), logged.getIndex());
      return;
    }
    LogEntry entry =
        LogEntryCodec.decode(logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    Command first = entry.commands().getFirst();
    if (first instanceof Command.Install install && machine.isReplacedBy(install)) {
      throw new UnusableReplica(
          "it has not installed the tables of a restore, so it lacks the restored keys and all later writes");
    }
    if (first instanceof Command.Split split && machine.isDividedBy(split)) {
      String name = ShardGroup.storeName(shard) + "." + split.child();
      store.flush(machine.attachment());
      store.checkpoint(directory.resolve(name));
      arcs.put(name, machine.arc().from(split.border()));
    }
    var _ = machine.apply(entry, logged.getTerm(), logged.getIndex());
    if (store.wantsRotation()) {
      store.flush(machine.attachment());
    }
  }

  /// Flushes and closes the replayed store. Returns descriptions of it and of each split-off copy.
  List<ShardCopy> finish() {
    LogPosition end = store.applied();
    store.flush(machine.attachment());
    store.close();
    List<ShardCopy> copies = new ArrayList<>();
    copies.add(describe(ShardGroup.storeName(shard), machine.arc(), end, voterSets()));
    arcs.forEach((name, arc) -> copies.add(describe(name, arc, end, List.of())));
    return copies;
  }

  private List<Set<String>> voterSets() {
    var configuration = voters.getConfigurationEntry();
    return Stream.of(configuration.getPeersList(), configuration.getOldPeersList())
        .filter(peers -> !peers.isEmpty())
        .map(peers ->
            peers.stream()
                .map(peer -> ShardGroup.storeIdOf(peer.getId().toStringUtf8()))
                .collect(Collectors.toSet()))
        .toList();
  }

  private ShardCopy describe(String name, Arc arc, LogPosition end, List<Set<String>> voterSets) {
    try (Shard copy = open(name)) {
      return new ShardCopy(
          name,
          shard,
          arc,
          highestHash(copy),
          end,
          copy.applied().timestampMs(),
          copy.lastSequence(),
          voterSets,
          TransactionTrace.in(copy, arc));
    }
  }

  private static long highestHash(Shard copy) {
    long highest = 0;
    try (Snapshot snapshot = copy.snapshot();
        Cursor cursor = snapshot.scan(StorageKeys.DATA, Direction.FORWARD)) {
      for (int keys = 0; keys < SAMPLED_KEYS && cursor.next(); keys++) {
        highest = UnsignedLongs.max(highest, StorageKeys.hash(cursor.key()));
      }
    }
    return highest;
  }

  @Override
  public void close() {
    store.close();
  }
}
