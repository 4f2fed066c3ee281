package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.ShardGroup;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/// Sends a replica entries over its Raft port, in any order and as often as a test wants; and asks
/// for its vote, as a rival of that leader.
final class FakeLeader implements AutoCloseable {
  /// No real one gets this far.
  static final long TERM = 1_000;

  private final long term;
  private final RaftRpcRequestProto addressed;
  private final ByteString rival;
  private final ManagedChannel channel;
  private final StreamObserver<AppendEntriesRequestProto> requests;
  private final BlockingQueue<AppendEntriesReplyProto> replies = new LinkedBlockingQueue<>();

  /// Why the replica has ended the stream of appends.
  final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  FakeLeader(TestCluster cluster, String follower) {
    this(cluster, follower, TERM);
  }

  FakeLeader(TestCluster cluster, String follower, long term) {
    this.term = term;
    ShardGroup founders = cluster.founders(follower);
    this.addressed =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(ByteString.copyFromUtf8(founders.members().getLast().peerId()))
            .setReplyId(cluster.server(follower).getId().toByteString())
            .setRaftGroupId(
                RaftGroupIdProto.newBuilder()
                    .setId(RaftGroupId.valueOf(founders.id()).toByteString()))
            .build();
    this.rival = ByteString.copyFromUtf8(founders.members().get(1).peerId());
    String address = founders.members().get(TestCluster.NAMES.indexOf(follower)).raftAddress();
    this.channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
    this.requests =
        RaftServerProtocolServiceGrpc.newStub(channel)
            .appendEntries(
                new StreamObserver<>() {
                  @Override
                  public void onNext(AppendEntriesReplyProto reply) {
                    replies.add(reply);
                  }

                  @Override
                  public void onError(Throwable cause) {
                    failure.complete(cause);
                  }

                  @Override
                  public void onCompleted() {}
                });
  }

  void append(long first, long last) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(addressed)
            .setLeaderTerm(term)
            .addAllEntries(LongStream.rangeClosed(first, last).mapToObj(this::entry).toList());
    if (first > 0) {
      request.setPreviousLog(TermIndexProto.newBuilder().setTerm(term).setIndex(first - 1));
    }
    requests.onNext(request.build());
  }

  /// Returns when the replica has confirmed this part of the log.
  void replicate(FakeLog log, int first, int last, long committed) throws InterruptedException {
    requests.onNext(request(log, first, last, committed));
    assertThat(confirmed()).isEqualTo(first <= last ? last : -1);
  }

  AppendEntriesRequestProto request(FakeLog log, int first, int last, long committed) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(addressed)
            .setLeaderTerm(term)
            .setLeaderCommit(committed)
            .addAllEntries(log.entries().subList(first, last + 1));
    if (first > 0) {
      request.setPreviousLog(TermIndex.valueOf(log.entries().get(first - 1)).toProto());
    }
    return request.build();
  }

  /// Sends a heartbeat that commits the log up to this index.
  void commit(FakeLog log, int index) throws InterruptedException {
    replicate(log, index + 1, index, index);
  }

  /// Returns when the replica has taken in all that was sent: a heartbeat is answered out of turn.
  void awaitArrival() throws InterruptedException {
    append(0, -1);
    assertThat(confirmed()).isNegative();
  }

  /// Of a candidate of the next term, whose log ends at this entry.
  RequestVoteRequestProto candidacy(long last) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(addressed.toBuilder().setRequestorId(rival))
        .setCandidateTerm(term + 1)
        .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(term).setIndex(last))
        .build();
  }

  boolean isGranted(RequestVoteRequestProto candidacy) {
    try {
      return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
          .requestVote(candidacy)
          .getServerReply()
          .getSuccess();
    } catch (StatusRuntimeException _) {
      return false;
    }
  }

  /// Says that the replica, its leader and one other have been the voters since a log index.
  InstallSnapshotRequestProto notice(int termsAgo, long index, String other) {
    var notice =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(addressed)
            .setLeaderTerm(term - termsAgo);
    notice.getNotificationBuilder().getFirstAvailableTermIndexBuilder().setTerm(term);
    var voters =
        notice
            .getLastRaftConfigurationLogEntryProtoBuilder()
            .setIndex(index)
            .getConfigurationEntryBuilder();
    for (ByteString id :
        List.of(
            addressed.getReplyId(), addressed.getRequestorId(), ByteString.copyFromUtf8(other))) {
      voters
          .addPeersBuilder()
          .setId(id)
          .setAddress(channel.authority())
          .setStartupRole(RaftPeerRole.FOLLOWER);
    }
    return notice.build();
  }

  /// Says that this log is cut before `first`, and names its newest voters.
  void sendNotice(FakeLog log, int first) {
    var notice =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(addressed)
            .setLeaderTerm(term)
            .setLastRaftConfigurationLogEntryProto(log.newestVoters().toBuilder().clearTerm());
    notice
        .getNotificationBuilder()
        .setFirstAvailableTermIndex(TermIndex.valueOf(log.entries().get(first)).toProto());
    send(notice.build());
  }

  void send(InstallSnapshotRequestProto notice) {
    var _ =
        ClientCalls.blockingUnaryCall(
            channel,
            RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(),
            CallOptions.DEFAULT,
            notice);
  }

  private LogEntryProto entry(long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setMetadataEntry(MetadataProto.getDefaultInstance())
        .build();
  }

  /// What the next reply says: the last entry that the replica has.
  long confirmed() throws InterruptedException {
    AppendEntriesReplyProto reply = replies.poll(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(reply).isNotNull().returns(AppendResult.SUCCESS, AppendEntriesReplyProto::getResult);
    return reply.getMatchIndex();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
