package io.ringhold.server.raft.recovery;

import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.ratis.RaftGroups;
import io.ringhold.server.shard.Command;
import io.ringhold.server.transfer.CheckpointStaging;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Writes the files with which a replica starts a new Raft group, as its only voter.
public final class SoleVoter {
  private SoleVoter() {}

  /// Writes the Raft files of a new group with `self` as its only voter, under the data directory
  /// `root`. `state` is the log position at which the replica's existing tables end.
  public static void begin(Path root, ShardGroup group, ShardGroup.Member self, LogPosition state)
      throws IOException {
    var voters = List.of(new Command.Voter(self.peerId(), self.raftAddress()));
    LogDirectories.under(root)
        .begin(
            group.id(),
            state.term(),
            RaftGroups.configuration(state.term(), state.index(), voters));
    // Tables without log entries are opened only if they are noted as just installed.
    Path staging = root.resolve("transfers").resolve(ShardGroup.storeName(group.shard()));
    new DiskFileSystem().createDirectories(staging);
    new CheckpointStaging(staging)
        .votes(new CheckpointStaging.Installed(state.term(), state.index(), true));
  }
}
