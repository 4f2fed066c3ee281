package io.ringhold.server.raft.ratis;

import io.ringhold.server.tls.Certificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;

/// A gRPC interceptor that admits Raft RPCs only if their group is open and they are addressed to
/// this disk. Ratis 3.3.0 does not check the recipient: a new disk at the address of the one that
/// it replaces would acknowledge entries and vote in its place.
///
/// Ratis' services for clients and administrators are closed: they could write past our sessions,
/// and remove groups.
///
/// Ratis 3.3.0 hands calls to a group that is still starting: it begins to follow before it has
/// read its log, and its start then fails (`previous != null`). A leader that wants to install a
/// snapshot calls without a pause and hits that moment nearly each time. To slow that loop, its
/// notices are answered with a delay.
public final class RaftCallFilter implements ServerInterceptor {
  private static final long PAUSE_BETWEEN_NOTICES_MS = 50;

  private final RaftPeerId self;
  private final Predicate<ByteString> isOpen;
  private final Votes votes;
  private final RaftNodeHooks hooks;
  private final Consumer<RaftRpcRequestProto> closed;
  private final ObjLongConsumer<ByteString> committed;

  /// Makes a group's stored vote durable, by syncing its directories.
  public interface Votes {
    void force(UUID group) throws IOException;
  }

  /// @param closed is given the header of a leader's last append when its stream has broken off
  /// @param committed is given the group and the leader's commit index of each append or heartbeat
  public RaftCallFilter(
      RaftPeerId self,
      Predicate<ByteString> isOpen,
      Votes votes,
      RaftNodeHooks hooks,
      Consumer<RaftRpcRequestProto> closed,
      ObjLongConsumer<ByteString> committed) {
    this.committed = committed;
    this.hooks = hooks;
    this.closed = closed;
    this.self = self;
    this.isOpen = isOpen;
    this.votes = votes;
  }

  public Parameters parameters(Optional<Certificates> certificates) {
    Parameters parameters = new Parameters();
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        new GrpcServices.Customizer() {
          @Override
          public NettyServerBuilder customize(
              NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
            certificates
                .filter(Certificates::acceptsPlaintext)
                .map(ours -> GrpcUtil.buildSslContextForServer(tls(ours)))
                .map(InternalProtocolNegotiators::serverTls)
                // A method reference does not compile, because the parameter's type is not public.
                .ifPresent(tls -> builder.protocolNegotiator(new OptionalTls(tls)));
            RaftPortRpcService.addTo(builder, hooks);
            new RaftCallDispatcher(hooks).addTo(builder.intercept(RaftCallFilter.this));
            return builder;
          }
        });
    certificates
        .filter(Certificates::connectsWithTls)
        .ifPresent(ours -> GrpcConfigKeys.TLS.setConf(parameters, tls(ours)));
    return parameters;
  }

  private static GrpcTlsConfig tls(Certificates ours) {
    return GrpcTlsConfig.newBuilder()
        .setKeyManager(ours.own())
        .setTrustManager(ours.nodes())
        .setMutualTls(true)
        // The rest of the node uses this provider too, so all connections are checked alike.
        .setSslProvider(SslProvider.JDK)
        .setProtocols("TLSv1.3")
        .build();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (hooks.questions().contains(call.getMethodDescriptor().getFullMethodName())) {
      return next.startCall(call, headers);
    }
    if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
        call.getMethodDescriptor().getServiceName())) {
      call.close(
          Status.PERMISSION_DENIED.withDescription("this port is for the cluster's nodes"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    Paced<Q, A> paced = new Paced<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(paced, headers)) {
      private boolean refused;
      private @Nullable RaftRpcRequestProto ofLeader;

      @Override
      public void onMessage(Q message) {
        RaftRpcRequestProto request = request(message);
        String refusal = request == null ? null : refusal(request);
        if (refusal == null) {
          paced.isPreVote = message instanceof RequestVoteRequestProto vote && vote.getPreVote();
          ofLeader = message instanceof AppendEntriesRequestProto ? request : null;
          if (message instanceof AppendEntriesRequestProto append) {
            committed.accept(
                append.getServerRequest().getRaftGroupId().getId(), commitIndex(append));
          }
          super.onMessage(message);
        } else if (!refused) {
          refused = true;
          call.close(Status.UNAVAILABLE.withDescription(refusal), new Metadata());
        }
      }

      @Override
      public void onCancel() {
        if (ofLeader != null) {
          closed.accept(ofLeader);
        }
        super.onCancel();
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  /// Returns the highest commit index that an append names for any replica, so that a follower sees
  /// its lag. Ratis caps `leaderCommit` at the follower's log, and ignores a mismatched request.
  private static long commitIndex(AppendEntriesRequestProto append) {
    long index = append.getLeaderCommit();
    for (CommitInfoProto replica : append.getCommitInfosList()) {
      index = Math.max(index, replica.getCommitIndex());
    }
    return index;
  }

  private @Nullable String refusal(RaftRpcRequestProto request) {
    if (!request.getReplyId().equals(self.toByteString())) {
      return "the call is for %s, and here is %s"
          .formatted(request.getReplyId().toStringUtf8(), self);
    }
    if (!hooks.isClearedBy(request.getRequestorId().toStringUtf8())) {
      return "this node cannot rule out that its disk was set back";
    }
    return isOpen.test(request.getRaftGroupId().getId()) ? null : "the group is not open here";
  }

  private static @Nullable RaftRpcRequestProto request(Object message) {
    return switch (message) {
      case AppendEntriesRequestProto append -> append.getServerRequest();
      case InstallSnapshotRequestProto install -> install.getServerRequest();
      case RequestVoteRequestProto vote -> vote.getServerRequest();
      case StartLeaderElectionRequestProto elect -> elect.getServerRequest();
      default -> null;
    };
  }

  /// Makes a granted vote durable. Ratis syncs the vote's file but not its directory, so after a
  /// power cut the old file could be back, and the replica would vote twice in one term.
  private void keep(RequestVoteReplyProto vote) {
    try {
      votes.force(RaftGroupId.valueOf(vote.getServerReply().getRaftGroupId().getId()).getUuid());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Paced<Q, A> extends SimpleForwardingServerCall<Q, A> {
    /// Whether the request is a pre-vote, which casts no vote and so needs no sync.
    boolean isPreVote;

    Paced(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendMessage(A message) {
      if (message instanceof InstallSnapshotReplyProto reply
          && (reply.getResult() == InstallSnapshotResult.IN_PROGRESS
              || reply.getResult() == InstallSnapshotResult.SNAPSHOT_UNAVAILABLE)) {
        try {
          Thread.sleep(PAUSE_BETWEEN_NOTICES_MS);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
        }
      } else if (message instanceof RequestVoteReplyProto vote
          && vote.getServerReply().getSuccess()
          && !isPreVote) {
        keep(vote);
      }
      super.sendMessage(withoutShutdown(message));
    }

    /// Clears the flag that tells a removed replica to close its group, which would look like a
    /// failure of its disk. That replica gets no vote anyway, and its node deletes it.
    @SuppressWarnings("unchecked") // It stays a message of the same type.
    private A withoutShutdown(A message) {
      return message instanceof RequestVoteReplyProto vote
          ? (A) vote.toBuilder().clearShouldShutdown().build()
          : message;
    }
  }
}
