package io.ringhold.server.raft.replica;

import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.ratis.RaftGroups;
import io.ringhold.server.raft.ratis.RatisFailures;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Carries out a Raft membership change or a shard split, on the shard's leader.
///
/// Two checks make a stale order from a former controller harmless. A fence with the order's epoch
/// goes through the shard's log first, and is refused after a newer one. And nothing happens unless
/// the current voters are those that the order names.
public record GroupChange(RaftServer server, Replica replica, boolean fences) {
  private static final ClientId CLIENT = ClientId.randomId();
  private static final AtomicLong CALL_IDS = new AtomicLong();

  private interface Change {
    @Nullable String make() throws InterruptedException;
  }

  /// Moves the voters from `before` one step towards `after`, unless the shard has seen a newer
  /// `epoch`. A new voter first catches up. Returns null if they are now `after`, or else why not.
  public @Nullable String replaceVoters(
      long epoch, List<String> before, List<ShardGroup.Member> after, Deadline deadline)
      throws InterruptedException {
    return alone(
        deadline,
        () ->
            switch (fence(epoch, deadline)) {
              case Outcome.Fenced(var _, var newest) when fences && newest > epoch ->
                  tooOld(epoch, newest);
              case Outcome.Fenced(var receipt, var _)
                  when fences && !replica.view().stillLeads(receipt.term()) ->
                  "another node led the shard meanwhile";
              case Outcome.Fenced _ -> change(before, after, deadline);
              case Outcome other -> notConfirmed(other);
            });
  }

  /// Splits the shard. Returns null when that is done, or else the reason.
  ///
  /// @param flush flushes the memtable beforehand, so that the split itself stalls the shard less
  public @Nullable String split(Command.Split order, Runnable flush, Deadline deadline)
      throws InterruptedException {
    return alone(
        deadline,
        () -> {
          List<String> voters = order.voters().stream().map(Command.Voter::peerId).toList();
          if (!votersAre(voters)) {
            return "the voters are not those that the order names: " + voters;
          }
          flush.run();
          return switch (replica.write(order, deadline)) {
            case Outcome.Fenced(var _, var newest) when newest > order.fence() ->
                tooOld(order.fence(), newest);
            case Outcome.Fenced _ -> {
              // Followers hear only with the next entry that this one is committed.
              var _ = fence(order.fence(), deadline);
              replica.stateMachine().appenders().hurry();
              yield null;
            }
            case Outcome other -> notConfirmed(other);
          };
        });
  }

  /// Runs a voter change or a split under a lock, so no other runs between its check and its end.
  private @Nullable String alone(Deadline deadline, Change change) throws InterruptedException {
    ReentrantLock turn = replica.votersChange();
    if (!turn.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
      return "another change of its group is under way";
    }
    try {
      return change.make();
    } finally {
      turn.unlock();
    }
  }

  private String tooOld(long epoch, long newest) {
    return "the order is of epoch %d, and shard %d has been fenced by epoch %d"
        .formatted(epoch, replica.shard(), newest);
  }

  private static String notConfirmed(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Refused(var refusal) -> refusal.message();
      case Outcome.Indeterminate(var message) -> "the order was not confirmed: " + message;
      default -> "the order was not confirmed";
    };
  }

  private Outcome fence(long epoch, Deadline deadline) throws InterruptedException {
    return replica.write(new Command.Fence(epoch), deadline);
  }

  private boolean votersAre(List<String> named) {
    try {
      return RaftVoters.halves(replica.view().division().getRaftConf())
          .equals(List.of(new HashSet<>(named)));
    } catch (IOException _) {
      return false;
    }
  }

  private @Nullable String change(
      List<String> before, List<ShardGroup.Member> after, Deadline deadline)
      throws InterruptedException {
    try {
      Collection<RaftPeer> current = replica.view().division().getRaftConf().getCurrentPeers();
      if (!votersAre(before)) {
        return "the voters are not those that the order names: " + before;
      }
      List<RaftPeer> goal = after.stream().map(RaftGroups::peer).toList();
      List<RaftPeer> next = oneStep(current, goal);
      SetConfigurationRequest request =
          new SetConfigurationRequest(
              CLIENT,
              server.getId(),
              replica.view().groupId(),
              CALL_IDS.incrementAndGet(),
              SetConfigurationRequest.Arguments.newBuilder()
                  .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                  .setServersInCurrentConf(List.copyOf(current))
                  .setServersInNewConf(next)
                  .build());
      RaftClientReply reply =
          server
              .setConfigurationAsync(request)
              .get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
      if (!reply.isSuccess()) {
        return RatisFailures.message(reply.getException());
      }
      return next.equals(goal) ? null : "one voter changes at a time";
    } catch (TimeoutException _) {
      return "the new replica is still catching up";
    } catch (ExecutionException | IOException | RuntimeException e) {
      return RatisFailures.message(e);
    }
  }

  /// Returns the next voters on the way to `goal`, with at most one added or removed. A new leader
  /// of Ratis 3.3.0 forgets the old voters of an uncommitted change, which is safe only if all old
  /// and new majorities overlap. Older builds ask for several changes at once, and then retry.
  private static List<RaftPeer> oneStep(Collection<RaftPeer> voters, List<RaftPeer> goal) {
    List<RaftPeer> coming = goal.stream().filter(peer -> !voters.contains(peer)).toList();
    List<RaftPeer> going = voters.stream().filter(peer -> !goal.contains(peer)).toList();
    if (coming.size() + going.size() <= 1) {
      return goal;
    }
    return coming.isEmpty()
        ? voters.stream().filter(peer -> !peer.equals(going.getFirst())).toList()
        : Stream.concat(voters.stream(), Stream.of(coming.getFirst())).toList();
  }
}
