package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnAnswer;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnReply;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SideBySide
class PrefetchTest {
  private static final int KEYS = 500;

  @Test
  void aLeaderReadsARangeBeforeItAppliesTheCheck(@TempDir Path root) throws Exception {
    try (var cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String name = cluster.awaitLeader();
      Replica leader = cluster.replica(name);
      List<Operation> puts =
          IntStream.range(0, KEYS)
              .<Operation>mapToObj(i ->
                  new Operation.Put(key("/" + i), Bytes.wrap(new byte[100]), new Condition.None()))
              .toList();
      var _ = Errors.written(leader.write(new Command.Write(null, puts), soon()));
      cluster.raft(name).flusher().flush();
      Set<Boolean> readsWhileApplying = ConcurrentHashMap.newKeySet();
      ShardMachine machine = leader.machine();
      cluster.onTableRead = () -> readsWhileApplying.add(Thread.holdsLock(machine));

      var txn =
          new Txn(
              List.of(new TxnCondition.IfCount(key("/"), key("0"), KEYS)), List.of(), List.of());
      var id = new TxnId(System.currentTimeMillis(), Bytes.EMPTY, 1);
      var commit = new TxnLogCommand.Commit(new Attempt(id, txn.anchor(), 1, 0), txn);
      var replied =
          Errors.replied(leader.propose(new Command.Transact(commit), soon(), () -> false).get());

      assertThat(((TxnReply.Decided) replied.reply()).decision().answer())
          .isInstanceOf(TxnAnswer.Committed.class);
      assertThat(readsWhileApplying).containsExactly(false);
    }
  }

  private static Deadline soon() {
    return Deadline.in(TestCluster.TIMEOUT);
  }

  private static Bytes key(String name) {
    return StorageKeys.prefix(1).concat(Bytes.utf8("{t}" + name));
  }
}
