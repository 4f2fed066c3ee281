package io.ringhold.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.peer.v1.ConfirmTermsResponse;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.wire.PeerStatusMessages;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Node `a` leads shard 0, whose other voters are `b` and `c`.
class PeerDisksTest {
  private static final String A = peer("a");
  private static final String B = peer("b");
  private static final String C = peer("c");
  private static final DiskRoom BELOW_RESERVE = new DiskRoom(Set.of(DiskUse.GROWS), false);

  private final Peers peers = new Peers();
  private final PeerDisks disks = new PeerDisks(A);
  private List<String> voters = List.of(A, B, C);

  private static String peer(String node) {
    return new ShardGroup.Member(node, "disk", "").peerId();
  }

  /// Polls once, and returns what the leader refuses then.
  private List<DiskUse> poll() {
    new PeerStatusPoller(A, peers, disks, new PeerBacklogs(() -> 0))
        .poll(Map.of(0, voters), List.of());
    return Stream.of(DiskUse.values()).filter(use -> disks.refusal(0, use) != null).toList();
  }

  @Test
  void oneFullFollowerStopsNothingAndTwoStopOnlyWhatTheyHaveNoRoomFor() {
    peers.rooms.put(B, new DiskRoom(Set.of(DiskUse.values()), false));
    assertThat(poll()).isEmpty();

    peers.rooms.put(C, BELOW_RESERVE);
    assertThat(poll()).containsExactly(DiskUse.GROWS);
    assertThat(disks.refusal(0, DiskUse.GROWS))
        .isInstanceOfSatisfying(
            Refusal.class,
            refusal -> {
              assertThat(refusal.reason()).isEqualTo(Refusal.Reason.DISK_FULL);
              assertThat(refusal.message()).contains("disk of b and c", "not applied");
            });

    peers.rooms.put(C, new DiskRoom(Set.of(DiskUse.GROWS, DiskUse.TEMPORARY), false));
    assertThat(poll()).containsExactly(DiskUse.GROWS, DiskUse.TEMPORARY);

    peers.rooms.remove(C);
    assertThat(poll()).isEmpty();
  }

  @Test
  void aFollowerWithRoomDoesNotCountWhileItIsDown() {
    peers.rooms.put(B, BELOW_RESERVE);
    peers.down.add(C);
    for (int i = 1; i < PeerDisks.MISSES_UNTIL_SILENT; i++) {
      assertThat(poll()).isEmpty();
    }
    assertThat(poll()).containsExactly(DiskUse.GROWS);

    peers.down.add(B);
    for (int i = 1; i < PeerDisks.MISSES_UNTIL_SILENT; i++) {
      assertThat(poll()).containsExactly(DiskUse.GROWS);
    }
    assertThat(poll()).as("a lost majority is not a full disk").isEmpty();
  }

  @Test
  void aFullFollowerThatAnotherShardNeedsGetsDeletesButNoNewData() {
    peers.rooms.put(B, new DiskRoom(Set.of(DiskUse.values()), true));
    assertThat(poll()).containsExactly(DiskUse.GROWS);

    peers.rooms.put(B, new DiskRoom(Set.of(), true));
    assertThat(poll()).isEmpty();
  }

  @Test
  void aNodeIsNeededWhileTheOtherVotersWithRoomAreNoMajority() {
    poll();
    assertThat(disks.needsThisNode()).isFalse();

    peers.rooms.put(B, BELOW_RESERVE);
    poll();
    assertThat(disks.needsThisNode()).isTrue();

    voters = List.of(A, B, C, peer("d"), peer("e"));
    poll();
    assertThat(disks.needsThisNode()).isFalse();

    voters = List.of(A);
    assertThat(poll()).isEmpty();
    assertThat(disks.needsThisNode()).isTrue();
  }

  private static final class Peers implements RaftPeerClient {
    final Map<String, DiskRoom> rooms = new HashMap<>();
    final Set<String> down = new HashSet<>();

    @Override
    public CompletableFuture<PeerStatus> status(String peerId) {
      var sent = ConfirmTermsResponse.newBuilder();
      PeerStatusMessages.write(
          new PeerStatus(rooms.getOrDefault(peerId, DiskRoom.ROOM), List.of()), sent);
      return down.contains(peerId)
          ? CompletableFuture.failedFuture(new IOException("down"))
          : CompletableFuture.completedFuture(PeerStatusMessages.read(sent.build()));
    }

    @Override
    public CompletableFuture<long[]> terms(String peerId, int[] shards) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<OptionalLong> clock(String peerId) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> readIndex(String leaderId, int shard) {
      throw new UnsupportedOperationException();
    }
  }
}
