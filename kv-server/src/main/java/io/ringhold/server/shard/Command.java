package io.ringhold.server.shard;

import com.google.common.collect.Lists;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A command for a shard's state machine, replicated through its Raft log.
public sealed interface Command {
  /// Returns the command in a form that builds below feature level 13 can read. A session then
  /// keeps its answer.
  default Command withoutIdempotencyKey() {
    return this;
  }

  /// Applies all operations or none. Every condition is checked against the state before the write.
  record Write(@Nullable RequestIdentity identity, List<Operation> operations) implements Command {
    /// An empty write. Its log entry only advances the shard's clock.
    public static final Write NOTHING = new Write(null, List.of());

    public Write {
      operations = List.copyOf(operations);
    }

    @Override
    public Write withoutIdempotencyKey() {
      return identity == null ? this : new Write(identity.withoutKey(), operations);
    }
  }

  /// A write that has run into a transaction's lock. It queues for the keys by the age of its `id`,
  /// and younger requests wait behind it.
  record Queued(TxnId id, Write write) implements Command {
    public Attempt place() {
      List<Bytes> keys = Lists.transform(write.operations(), Operation::key);
      return new Attempt(id, Collections.min(keys, Comparator.comparingInt(Bytes::length)), 0, 0);
    }

    @Override
    public Queued withoutIdempotencyKey() {
      return new Queued(id, write.withoutIdempotencyKey());
    }
  }

  /// One step of a transaction (ADR 36).
  record Transact(TxnLogCommand step) implements Command {
    /// Returns what the step checks, reads and writes. Returns null for the steps that touch no
    /// key.
    public @Nullable Txn work() {
      return switch (step) {
        case TxnLogCommand.Commit commit -> commit.txn();
        case TxnLogCommand.Prepare prepare -> prepare.part();
        case TxnLogCommand.PrepareAndDecide last -> last.part();
        case TxnLogCommand.Check check -> check.part();
        default -> null;
      };
    }

    /// Whether the step only ends an attempt, and so must get through even on a full disk.
    public boolean onlyEnds() {
      return work() == null && !(step instanceof TxnLogCommand.Register);
    }
  }

  /// Starts the time to live of a lease again, if it is still held.
  record Renew(Bytes lease, long token) implements Command {}

  /// Makes the shard record its [ChangeHistory] at least until the given times.
  record KeepHistory(long untilMs, long oldValuesUntilMs, long ageMsMax, long bytesMax)
      implements Command {}

  /// Like [KeepHistory], but the shard records only the changes of one keyspace.
  record KeepKeyspaceHistory(int keyspace, KeepHistory limits) implements Command {}

  /// Asks each replica to hash its state right after the log entry that carries this.
  record DigestMark() implements Command {}

  /// Makes the shard refuse all later orders to change its group that have a lower epoch.
  record Fence(long epoch) implements Command {}

  /// Gives the upper part of the shard's arc to a new shard, which each replica makes from its own
  /// state before this log entry. The entry carries no other command.
  ///
  /// @param fence the order's epoch. A split with a lower one than the newest [Fence] does nothing
  /// @param child the number of the new shard
  /// @param group the id of its Raft group
  /// @param border the first hash that belongs to it
  /// @param voters the voters of its group, which are those of this shard
  record Split(long fence, int child, UUID group, long border, List<Voter> voters)
      implements Command {
    public Split {
      voters = List.copyOf(voters);
    }
  }

  /// Reserves an empty shard for a restore, if it still has this arc and version. It uses up one
  /// version, which identifies the upload for [Install] and voids all earlier uploads.
  record Reserve(Arc arc, long version) implements Command {}

  /// Replaces the shard's tables by an upload, if nothing was written since its [Reserve] (ADR 32).
  /// The entry carries no other command.
  record Install(Arc arc, long version) implements Command {}

  /// @param raftAddress host:port
  record Voter(String peerId, String raftAddress) {}
}
