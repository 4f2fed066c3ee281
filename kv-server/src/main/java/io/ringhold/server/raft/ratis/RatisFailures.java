package io.ringhold.server.raft.ratis;

import com.google.common.base.Throwables;
import io.ringhold.server.failure.Causes;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.jspecify.annotations.Nullable;

/// Turns Ratis exceptions into readable messages; Ratis' own messages print internal objects.
public final class RatisFailures {
  private RatisFailures() {}

  public static String message(@Nullable Throwable failure) {
    if (failure == null) {
      return "no reason was given";
    }
    return switch (Throwables.getRootCause(failure)) {
      case NotLeaderException _ -> "the node no longer leads the shard";
      case LeaderNotReadyException _ -> "the leader has just been elected and is not ready yet";
      case LeaderSteppingDownException _ -> "the leader is handing the shard over";
      case ReconfigurationInProgressException _ -> "another change of the voters is under way";
      case ReconfigurationTimeoutException _ -> "the new replica does not answer its leader";
      case SetConfigurationException _ ->
          "the requested change does not match the shard's current voters";
      case TransferLeadershipException _ ->
          "the other replica has not taken over so far; it may be behind or out of reach, or the voters are being changed";
      case ServerNotReadyException _, GroupMismatchException _, AlreadyClosedException _ ->
          "the replica is not open";
      default -> Causes.message(failure);
    };
  }
}
