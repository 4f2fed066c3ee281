package io.ringhold.server.raft.ratis;

import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// The log of a [FakeLeader], from index 0. Its voters are always `node-0`, `node-2` and one other.
///
/// @param address of all voters. None of them answers there
record FakeLog(String address, long term, List<LogEntryProto> entries) {
  /// For a cluster whose `node-1` does not run.
  static FakeLog founded(TestCluster cluster) {
    String address = cluster.founders("node-0").members().get(1).raftAddress();
    return new FakeLog(address, FakeLeader.TERM, List.of()).voters("node-1");
  }

  static String peerId(String node) {
    return new ShardGroup.Member(node, "disk-" + node, "").peerId();
  }

  FakeLog voters(String other) {
    var entry = LogEntryProto.newBuilder();
    for (String node : List.of("node-0", "node-2", other)) {
      entry
          .getConfigurationEntryBuilder()
          .addPeersBuilder()
          .setId(ByteString.copyFromUtf8(peerId(node)))
          .setAddress(address)
          .setStartupRole(RaftPeerRole.FOLLOWER);
    }
    return with(entry);
  }

  /// The first entry of each leader names the voters.
  FakeLog nextTerm(String other) {
    return new FakeLog(address, term + 1, entries).voters(other);
  }

  FakeLog command(Command command) {
    var entry = LogEntryProto.newBuilder();
    entry
        .getStateMachineLogEntryBuilder()
        .setClientId(ClientId.randomId().toByteString())
        .setLogData(
            ByteString.copyFrom(LogEntryCodec.encode(new LogEntry(1, List.of(command), false))));
    return with(entry);
  }

  /// Filled with entries that change nothing.
  FakeLog upTo(int last) {
    return entries.size() > last
        ? this
        : with(LogEntryProto.newBuilder().setMetadataEntry(MetadataProto.getDefaultInstance()))
            .upTo(last);
  }

  LogEntryProto newestVoters() {
    return entries.stream().filter(LogEntryProto::hasConfigurationEntry).toList().getLast();
  }

  private FakeLog with(LogEntryProto.Builder entry) {
    LogEntryProto last = entry.setTerm(term).setIndex(entries.size()).build();
    return new FakeLog(address, term, Stream.concat(entries.stream(), Stream.of(last)).toList());
  }
}
