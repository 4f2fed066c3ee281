package io.ringhold.server.raft.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/// Wraps Ratis' gRPC transport to install the workarounds: leaders resend lost entries
/// ([Appender]), followers acknowledge and vote only by what is written ([AppendEntriesSequencer]),
/// and unfit candidates hold back. Ratis instantiates it by its class name.
public final class Transport implements RpcType {
  private static final String HOOKS = "ringhold.edge";
  private static final String YIELDING = "ringhold.yielding";

  /// Decides whether the replica of a group leaves an election to others.
  public interface Yielding {
    boolean yields(ByteString groupId) throws IOException;
  }

  /// Signals that a group has closed. The state machine implements it, because that is the only
  /// object of ours that Ratis closes with a group.
  public interface Closing {
    CompletionStage<Void> closed();
  }

  public static Parameters with(Parameters parameters, Yielding yielding, RaftNodeHooks hooks) {
    parameters.put(HOOKS, hooks, RaftNodeHooks.class);
    parameters.put(YIELDING, yielding, Yielding.class);
    return parameters;
  }

  /// Makes a voter begin an election at once, without a pre-vote. Ratis offers this only to a
  /// leader that has applied its whole log.
  ///
  /// @param replica the replica that gives the order, to itself or to its follower
  /// @param leader the candidate's leader, or any peer when it knows none
  /// @param last an entry of the current term that is in the candidate's log
  /// @return whether the election has begun
  public static boolean orderElection(
      RaftServer.Division replica, RaftPeerId candidate, String leader, TermIndex last)
      throws IOException {
    var order =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header(replica, RaftPeerId.valueOf(leader), candidate))
            .setLeaderLastEntry(last.toProto());
    Outgoing outgoing = outgoing(replica);
    RaftServerProtocol to = candidate.equals(replica.getId()) ? outgoing.server() : outgoing.rpc();
    return to.startLeaderElection(order.build()).getServerReply().getSuccess();
  }

  /// Makes a replica a follower in a higher term. Ratis has no call for that, so the replica is
  /// asked for a vote in its own name. It takes the term, and refuses the vote because the request
  /// shows an empty log. Blocks until its appenders have stopped.
  static void raiseTerm(RaftServer.Division replica, long term) throws IOException {
    var request = RequestVoteRequestProto.newBuilder().setCandidateTerm(term);
    request.setServerRequest(header(replica, replica.getId(), replica.getId()));
    outgoing(replica).server().requestVote(request.build());
  }

  private static RaftRpcRequestProto.Builder header(
      RaftServer.Division replica, RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(replica.getMemberId().getGroupId()));
  }

  /// Returns the unwrapped gRPC transport, whose class Ratis' appenders require.
  static GrpcServicesImpl ratisOwn(RaftServer.Division replica) {
    return (GrpcServicesImpl) outgoing(replica).rpc();
  }

  private static Outgoing outgoing(RaftServer.Division replica) {
    return (Outgoing) Proxy.getInvocationHandler(replica.getRaftServer().getServerRpc());
  }

  @Override
  public String name() {
    return Transport.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new GrpcFactory(parameters) {
      @Override
      public LogAppender newLogAppender(
          RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        Appender appender = new Appender(server, leader, follower);
        Appenders.of(server).add(appender);
        return appender;
      }

      @Override
      public GrpcServices newRaftServerRpc(RaftServer server) {
        Duration electionMin =
            Duration.ofMillis(
                RaftServerConfigKeys.Rpc.timeoutMin(server.getProperties())
                    .toLong(TimeUnit.MILLISECONDS));
        var votes = new VoteRequestCanceller(electionMin);
        var unknownVotes = new UnknownCandidateVotes();
        RaftServer incoming =
            proxy(RaftServer.class, new Incoming(server, electionMin, votes, unknownVotes));
        Yielding yielding = parameters.getNonNull(YIELDING, Yielding.class);
        return proxy(
            GrpcServices.class,
            new Outgoing(
                super.newRaftServerRpc(incoming),
                incoming,
                yielding,
                parameters.getNonNull(HOOKS, RaftNodeHooks.class),
                votes,
                unknownVotes));
      }
    };
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(Transport.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object passOn(Object target, Method method, Object @Nullable [] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /// Intercepts outgoing vote requests, and fails them while this node must not stand. The
  /// candidate then follows until its next timeout. Ratis' own way to pause elections would leave
  /// it a candidate that never asks for votes, even after the pause.
  private record Outgoing(
      GrpcServices rpc,
      RaftServer server,
      Yielding yielding,
      RaftNodeHooks hooks,
      VoteRequestCanceller votes,
      UnknownCandidateVotes unknownVotes)
      implements InvocationHandler {
    @Override
    public Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      if (arguments == null || !(arguments[0] instanceof RequestVoteRequestProto vote)) {
        return passOn(rpc, method, arguments);
      }
      if (!hooks.isClearedBy(vote.getServerRequest().getReplyId().toStringUtf8())) {
        throw new IOException("this node cannot rule out that its disk was set back");
      }
      if (vote.getPreVote() && yielding.yields(vote.getServerRequest().getRaftGroupId().getId())) {
        throw new IOException("another replica is fitter to lead");
      }
      var group = RaftGroupId.valueOf(vote.getServerRequest().getRaftGroupId().getId());
      JoinPoint.requireReached(server.getDivision(group), vote);
      // If an unknown candidate has got the vote first, Ratis has ended this candidacy.
      unknownVotes.spend(vote);
      return votes.ask(vote, () -> rpc.requestVote(vote));
    }
  }

  private static final class Incoming implements InvocationHandler {
    private final RaftServer server;
    private final Duration electionMin;
    private final VoteRequestCanceller votes;
    private final UnknownCandidateVotes unknownVotes;

    /// One sequencer for each opening of a group, because a closed one may never finish its writes.
    private final Map<RaftServer.Division, AppendEntriesSequencer> appends =
        Collections.synchronizedMap(new WeakHashMap<>());

    Incoming(
        RaftServer server,
        Duration electionMin,
        VoteRequestCanceller votes,
        UnknownCandidateVotes unknownVotes) {
      this.server = server;
      this.electionMin = electionMin;
      this.votes = votes;
      this.unknownVotes = unknownVotes;
    }

    @Override
    public Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      return switch (arguments == null ? null : arguments[0]) {
        case AppendEntriesRequestProto entries when method.getName().endsWith("Async") -> {
          votes.giveWayTo(entries);
          yield appendsOf(entries.getServerRequest()).append(entries);
        }
        case RequestVoteRequestProto vote -> {
          RaftServer.Division replica = divisionOf(vote.getServerRequest());
          JoinPoint.requireReached(replica, vote);
          wake(vote);
          votes.giveWayTo(vote);
          yield vote.getPreVote()
              ? unknownVotes.answer(
                  replica, vote, asked -> PreVoteHandler.answer(replica, asked, electionMin))
              : appendsOf(vote.getServerRequest())
                  .between(() -> unknownVotes.answer(replica, vote, server::requestVote));
        }
        case StartLeaderElectionRequestProto order -> {
          votes.electionBegins(order.getServerRequest().getRaftGroupId());
          yield appendsOf(order.getServerRequest())
              .between(() -> server.startLeaderElection(order));
        }
        case InstallSnapshotRequestProto notice -> {
          RaftServer.Division replica = divisionOf(notice.getServerRequest());
          yield appendsOf(notice.getServerRequest())
              .between(() -> {
                VotersFile.of(replica).copy();
                var checked = SnapshotNoticeFilter.withoutOldVoters(replica, notice);
                JoinPoint.store(replica, checked);
                return server.installSnapshot(checked);
              });
        }
        case null, default -> passOn(server, method, arguments);
      };
    }

    /// Lets a replica vote that was opened while it joins or leaves its group. In Ratis 3.3.0 it
    /// does not vote until it has heard a leader, and without its vote there may never be one. So
    /// it gets a fake heartbeat from its last leader or from the candidate, which changes neither
    /// its term nor its log, and commits nothing.
    private void wake(RequestVoteRequestProto vote) throws IOException {
      RaftRpcRequestProto candidate = vote.getServerRequest();
      RaftServer.Division replica = divisionOf(candidate);
      boolean knowsItsVote =
          replica.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
              // A live leader gets time to call first, as it would be refused after the candidate.
              && replica.getInfo().getRoleInfoProto().getRoleElapsedTimeMs()
                  >= electionMin.toMillis()
              && replica.getRaftConf().getPeer(replica.getId()) != null;
      // Once awake, a replica that is not among its own voters closes when it hears no leader. So
      // it answers pre-votes without being woken.
      boolean isElection =
          !vote.getPreVote() && vote.getCandidateTerm() > replica.getInfo().getCurrentTerm();
      if (knowsItsVote || (isElection && JoinPoint.allows(replica, vote))) {
        var heartbeat =
            AppendEntriesRequestProto.newBuilder()
                .setServerRequest(candidate)
                .setLeaderTerm(replica.getInfo().getCurrentTerm());
        if (replica.getInfo().getLeaderId() instanceof RaftPeerId leader) {
          heartbeat.getServerRequestBuilder().setRequestorId(leader.toByteString());
        }
        var _ = appendsOf(candidate).append(heartbeat.build());
      }
    }

    private RaftServer.Division divisionOf(RaftRpcRequestProto request) throws IOException {
      return server.getDivision(RaftGroupId.valueOf(request.getRaftGroupId().getId()));
    }

    private AppendEntriesSequencer appendsOf(RaftRpcRequestProto request) throws IOException {
      return appends.computeIfAbsent(divisionOf(request), this::newSequencer);
    }

    private AppendEntriesSequencer newSequencer(RaftServer.Division replica) {
      var sequencer = new AppendEntriesSequencer(this::append, electionMin);
      var _ = ((Closing) replica.getStateMachine()).closed().thenRun(sequencer::close);
      return sequencer;
    }

    /// Passes an append to Ratis. It looks the division up each time, because a sequencer that
    /// referenced it would never leave the weak map.
    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
        throws IOException {
      RaftServer.Division replica = divisionOf(request.getServerRequest());
      if (request.getEntriesCount() == 0) {
        return DuplicateAppendFilter.append(replica, request);
      }
      MonotonicVoteFile.storeTerm(replica, request.getLeaderTerm());
      long unapplied = request.getEntries(0).getIndex() - replica.getInfo().getLastAppliedIndex();
      var reply =
          TruncatedVotersRepair.after(
              DuplicateAppendFilter.append(replica, request), replica, request);
      if (unapplied > 2L * RaftSettings.ENTRIES_PER_SYNC_MAX) {
        // The eviction takes the lock of the log, which a network thread must not wait for.
        var _ =
            reply.thenRunAsync(() -> LogCacheEvictor.evict(replica), Thread::startVirtualThread);
      }
      return reply;
    }
  }
}
