package io.ringhold.server.raft.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.KeyFilter;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.RecoveredShard;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.shard.TransactionTrace;
import io.ringhold.storage.Engine;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnWrite;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogReplayTest {
  private static final Bytes KEY = StorageKeys.prefix(1).concat(Bytes.utf8("key"));

  @AutoClose private final Engine engine;
  private final Shard original;
  private final LogReplay replay;

  LogReplayTest(@TempDir Path directory) {
    engine = ReplayedCopies.engineIn(directory);
    original = engine.openShard("original");
    replay = new LogReplay(engine, directory, 0, original);
  }

  private void apply(long index, Command command) {
    var data =
        ByteString.copyFrom(LogEntryCodec.encode(new LogEntry(1_000, List.of(command), true)));
    replay.apply(
        LogEntryProto.newBuilder()
            .setTerm(1)
            .setIndex(index)
            .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(data))
            .build());
  }

  private static Command put(Condition condition) {
    return new Command.Write(null, List.of(new Operation.Put(KEY, Bytes.utf8("value"), condition)));
  }

  @Test
  void aSplitInTheTailGivesACopyOfEachHalfAndLeavesTheReplicaAlone() {
    long border = StorageKeys.hash(KEY);
    apply(0, put(new Condition.None()));
    apply(1, new Command.Split(1, 1, new UUID(0, 0), border, List.of()));
    apply(2, put(new Condition.None()));
    List<ShardCopy> copies = replay.finish();
    assertThat(copies)
        .extracting(ShardCopy::arc)
        .containsExactly(new Arc(0, border), new Arc(border, 0));
    assertThat(copies).extracting(ShardCopy::lastVersion).containsExactly(1L, 1L);
    assertThat(engine.openShard(copies.getLast().name()).get(KEY)).isNotNull();
    assertThat(original.get(KEY)).isNull();
  }

  @Test
  void aLogWithAGapGivesNoCopy() {
    assertThatThrownBy(() -> apply(1, put(new Condition.None())))
        .hasMessageContaining("lacks the entry 0");
  }

  @Test
  void aReplicaThatHasNotInstalledARestoreGivesNoCopy() {
    apply(0, new Command.Reserve(Arc.ALL, 0));
    assertThatThrownBy(() -> apply(1, new Command.Install(Arc.ALL, 1)))
        .isInstanceOf(UnusableReplica.class)
        .hasMessageContaining("restore");
  }

  @Test
  void aWatchCannotContinueAcrossARecovery() {
    apply(
        0, new Command.KeepKeyspaceHistory(1, new Command.KeepHistory(60_000, 0, 60_000, 1 << 20)));
    apply(1, put(new Condition.None()));
    Shard store = engine.openShard(replay.finish().getFirst().name());
    RecoveredShard.begin(store, 0, Arc.ALL, 5_000);
    ChangeHistory history = new ShardMachine(0, store).history();
    var source =
        new ChangeHistory.Source(0, Arc.ALL, false, new KeyFilter(OptionalInt.of(1), List.of()));
    try (Snapshot snapshot = store.snapshot()) {
      assertThat(history.read(snapshot, source, 1, 0)).isEmpty();
      assertThat(history.read(snapshot, source, 2, 0)).isEmpty();
      assertThat(history.read(snapshot, source, snapshot.sequence(), 0)).isPresent();
    }
  }

  @Test
  void anIntentInTheTailIsReported() {
    var attempt = new Attempt(new TxnId(1_000, Bytes.wrap(new byte[16]), 1), KEY, 1, 0);
    apply(
        0,
        new Command.Transact(
            new TxnLogCommand.Prepare(
                attempt, new Txn(List.of(), List.of(), List.of(new TxnWrite.Delete(KEY))))));
    assertThat(replay.finish().getFirst().transactions())
        .extracting(TransactionTrace::kind)
        .containsExactly(TransactionTrace.Kind.OPEN);
  }

  @Test
  void aRecoveredShardHasNoLeasesAndHigherVersions() {
    apply(0, put(new Condition.Acquire(60_000)));
    String name = replay.finish().getFirst().name();
    try (Shard store = engine.openShard(name)) {
      RecoveredShard.begin(store, 0, Arc.ALL, 5_000);
    }
    Shard reopened = engine.openShard(name);
    assertThat(new ShardMachine(0, reopened).leases()).isZero();
    assertThat(reopened.get(KEY)).isNull();
    assertThat(reopened.lastSequence()).isGreaterThanOrEqualTo(5_000);
  }
}
