package io.ringhold.server.wire;

import io.ringhold.api.peer.v1.ConfirmTermsResponse;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.raft.group.DiskRoom;
import io.ringhold.server.raft.group.PeerStatus;
import io.ringhold.server.raft.group.ReplicaBacklog;
import io.ringhold.server.transfer.LogHold;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Converts a [PeerStatus] to and from the fields of the protobuf message that carries it.
public final class PeerStatusMessages {
  private PeerStatusMessages() {}

  public static void write(PeerStatus status, ConfirmTermsResponse.Builder response) {
    DiskRoom room = status.disk();
    response
        .getDiskBuilder()
        .setRefusesNewData(room.refused().contains(DiskUse.GROWS))
        .setRefusesReadingTransactions(room.refused().contains(DiskUse.TEMPORARY))
        .setRefusesDeletes(room.refused().contains(DiskUse.FREES))
        .setNeeded(room.isNeeded());
    status.backlogs().forEach(backlog -> write(backlog, response.addBacklogsBuilder()));
  }

  private static void write(ReplicaBacklog backlog, ConfirmTermsResponse.Backlog.Builder message) {
    message
        .setShard(backlog.shard())
        .setBytesPerSecondMax(backlog.bytesPerSecondMax())
        .setLogBytesPerSecondMax(backlog.logBytesPerSecondMax());
    for (LogHold hold : backlog.holds()) {
      var written = message.addHoldsBuilder().setIndex(hold.index());
      if (hold.remaining() instanceof Duration remaining) {
        written.setRemainingMs(remaining.toMillis());
      }
    }
  }

  public static PeerStatus read(ConfirmTermsResponse response) {
    ConfirmTermsResponse.Disk disk = response.getDisk();
    var room =
        new DiskRoom(
            Stream.of(DiskUse.values())
                .filter(use -> refuses(disk, use))
                .collect(Collectors.toSet()),
            disk.getNeeded());
    return new PeerStatus(
        room, response.getBacklogsList().stream().map(PeerStatusMessages::read).toList());
  }

  private static boolean refuses(ConfirmTermsResponse.Disk disk, DiskUse use) {
    return switch (use) {
      case GROWS -> disk.getRefusesNewData();
      case TEMPORARY -> disk.getRefusesReadingTransactions();
      case FREES -> disk.getRefusesDeletes();
    };
  }

  private static ReplicaBacklog read(ConfirmTermsResponse.Backlog backlog) {
    return new ReplicaBacklog(
        backlog.getShard(),
        backlog.getHoldsList().stream().map(PeerStatusMessages::read).toList(),
        backlog.getBytesPerSecondMax(),
        backlog.getLogBytesPerSecondMax());
  }

  private static LogHold read(ConfirmTermsResponse.LogHold hold) {
    return new LogHold(
        hold.getIndex(), hold.hasRemainingMs() ? Duration.ofMillis(hold.getRemainingMs()) : null);
  }
}
