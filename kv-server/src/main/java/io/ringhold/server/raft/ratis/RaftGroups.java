package io.ringhold.server.raft.ratis;

import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.Command;
import java.io.IOException;
import java.lang.System.Logger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Opens and closes the Raft groups of this node's server.
public final class RaftGroups {
  private static final Logger LOG = System.getLogger(RaftGroups.class.getName());
  private static final long MANAGEMENT_TIMEOUT_MS = 30_000;
  private static final Duration CLOSE_TIME_MAX = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(10);

  /// The fewest entries since the last snapshot for which Ratis takes another. Its default, 1,024,
  /// would let 512 MiB of large entries build up.
  private static final long ENTRIES_SINCE_LAST_MIN = 1;

  private final RaftServer server;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong callIds = new AtomicLong();

  public RaftGroups(RaftServer server) {
    this.server = server;
  }

  /// Opens a group. It waits even when interrupted, because Ratis would go on opening the group
  /// after the caller had closed its store.
  public void add(ShardGroup group) throws IOException {
    try {
      server
          .groupManagementAsync(
              GroupManagementRequest.newAdd(
                  clientId, server.getId(), callIds.incrementAndGet(), raftGroup(group), false))
          .join();
    } catch (CompletionException e) {
      throw new IOException(e);
    }
  }

  private static RaftGroup raftGroup(ShardGroup group) {
    return RaftGroup.valueOf(
        RaftGroupId.valueOf(group.id()), group.members().stream().map(RaftGroups::peer).toList());
  }

  public static RaftPeer peer(ShardGroup.Member member) {
    return peer(member.peerId(), member.raftAddress());
  }

  private static RaftPeer peer(String id, String address) {
    return RaftPeer.newBuilder().setId(id).setAddress(address).build();
  }

  public static byte[] configuration(long term, long index, List<Command.Voter> voters) {
    RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
    for (Command.Voter voter : voters) {
      configuration.addPeers(peer(voter.peerId(), voter.raftAddress()).getRaftPeerProto());
    }
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setConfigurationEntry(configuration)
        .build()
        .toByteArray();
  }

  /// Thrown when a group did not close. Its files must not be touched until the process ends.
  public static final class NotClosed extends IOException {
    private static final long serialVersionUID = 1L;

    private NotClosed(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// Waits until a group has closed, even when interrupted, because nobody may reopen it earlier.
  /// It throws after 10 s, because Ratis 3.3.0 can deadlock: closing a log waits for the cache
  /// thread, which waits for the log's lock.
  public static void await(CompletableFuture<Void> removal) throws NotClosed {
    try {
      Uninterruptibles.getUninterruptibly(removal, CLOSE_TIME_MAX);
    } catch (TimeoutException _) {
      throw new NotClosed(
          "the Raft group did not close in %d s".formatted(CLOSE_TIME_MAX.toSeconds()), null);
    } catch (ExecutionException e) {
      throw new NotClosed("the Raft group did not close cleanly", e.getCause());
    }
  }

  /// Closes a group in the background, and leaves its files as they are.
  public CompletableFuture<Void> beginRemoval(RaftGroupId groupId) {
    GroupManagementRequest request =
        GroupManagementRequest.newRemove(
            clientId, server.getId(), callIds.incrementAndGet(), groupId, false, false);
    CompletableFuture<Void> removed = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .name("raft-group-close")
        .start(() -> {
          try {
            RaftServer.Division division = server.getDivision(groupId);
            Thread closer = Thread.currentThread();
            Thread.startVirtualThread(() -> LogWriterWaker.wakeFor(division, closer));
            remove(request, division);
            awaitClosed(division);
            removed.complete(null);
          } catch (IOException | InterruptedException | RuntimeException e) {
            removed.completeExceptionally(e);
          }
        });
    return removed;
  }

  /// Has Ratis unregister and close a group. Between these steps 3.3.0 writes a log message, which
  /// throws if a failed Raft log closes at that moment. The group would run on, so this closes it.
  private void remove(GroupManagementRequest request, RaftServer.Division division)
      throws IOException {
    try {
      server.groupManagement(request);
    } catch (IOException | RuntimeException e) {
      if (Iterables.contains(server.getGroupIds(), request.getRaftGroupId())) {
        throw e;
      }
      // The division must not be logged: its toString is what throws.
      LOG.log(
          Logger.Level.WARNING,
          "group={0} was unregistered but not closed; closing it now: {1}",
          request.getRaftGroupId().getUuid(),
          Causes.message(e));
      division.close();
    }
  }

  /// Waits until the group has closed. Ratis' removal returns at once for a group that is already
  /// closing by itself, and that group could still truncate the log under a reopened replica.
  private static void awaitClosed(RaftServer.Division division) throws InterruptedException {
    while (division.getInfo().getLifeCycleState() != LifeCycle.State.CLOSED) {
      Thread.sleep(POLL);
    }
  }

  /// Has the state machine tell Ratis how far its flushed tables reach, and blocks until it has.
  public void takeSnapshot(RaftGroupId groupId) throws IOException {
    server.snapshotManagement(
        SnapshotManagementRequest.newCreate(
            clientId,
            server.getId(),
            groupId,
            callIds.incrementAndGet(),
            MANAGEMENT_TIMEOUT_MS,
            ENTRIES_SINCE_LAST_MIN));
  }
}
