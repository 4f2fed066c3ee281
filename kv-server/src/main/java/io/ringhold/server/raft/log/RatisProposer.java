package io.ringhold.server.raft.log;

import io.ringhold.server.raft.ratis.HandoverStallTracker;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.Outcome;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Proposes the log entries of one shard to Ratis, and returns the outcome of each command.
public final class RatisProposer implements GroupCommitQueue.Proposer {
  private final int shard;
  private final String node;
  private final HandoverStallTracker handoverStall;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong callIds = new AtomicLong();
  private volatile RaftServer.@Nullable Division division;

  public RatisProposer(int shard, String node, HandoverStallTracker handoverStall) {
    this.shard = shard;
    this.node = node;
    this.handoverStall = handoverStall;
  }

  /// Starts proposing to this group. Before this call and after [#closed], entries are refused.
  public void opened(RaftServer.Division group) {
    division = group;
  }

  public void closed() {
    division = null;
  }

  @Override
  public CompletableFuture<List<Outcome>> propose(LogEntry entry) {
    EntryMessage message = new EntryMessage(entry);
    return submit(message)
        .handle((answer, failure) -> {
          if (failure == null
              && answer.isSuccess()
              && answer.getMessage() instanceof OutcomesMessage outcomes) {
            handoverStall.end();
            return outcomes.take();
          }
          Throwable cause = failure != null ? failure : answer.getException();
          if (cause instanceof LeaderSteppingDownException) {
            handoverStall.refused();
          } else {
            handoverStall.end();
          }
          return Collections.nCopies(
              entry.commands().size(), ProposalFailures.outcome(shard, node, message, cause));
        });
  }

  private CompletableFuture<RaftClientReply> submit(EntryMessage message) {
    RaftServer.Division group = division;
    if (group == null) {
      return CompletableFuture.failedFuture(new IOException("the replica is closed"));
    }
    try {
      return ((RaftClientAsynchronousProtocol) group)
          .submitClientRequestAsync(
              RaftClientRequest.newBuilder()
                  .setClientId(clientId)
                  .setServerId(group.getId())
                  .setGroupId(group.getMemberId().getGroupId())
                  .setCallId(callIds.incrementAndGet())
                  .setMessage(message)
                  .setType(RaftClientRequest.writeRequestType())
                  .build());
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
