package io.ringhold.server.raft;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/// Ratis' own gRPC, with leaders that send again what was lost, see [Appender], and followers that
/// confirm and vote only by what they have, see [Appends]. Ratis makes it by its name.
public final class Transport implements RpcType {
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
        ((ShardStateMachine) server.getStateMachine()).appendsBy(appender);
        return appender;
      }

      @Override
      public GrpcServices newRaftServerRpc(RaftServer server) {
        return super.newRaftServerRpc(withAppends(server));
      }
    };
  }

  private static RaftServer withAppends(RaftServer server) {
    Duration patience =
        Duration.ofMillis(
            RaftServerConfigKeys.Rpc.timeoutMin(server.getProperties())
                .toLong(TimeUnit.MILLISECONDS));
    return (RaftServer)
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(),
            new Class<?>[] {RaftServer.class},
            new InTurn(server, patience));
  }

  private static final class InTurn implements InvocationHandler {
    private final RaftServer server;
    private final Duration patience;

    /// By division: one that was closed may never end what it was writing.
    private final Map<RaftServer.Division, Appends> appends =
        Collections.synchronizedMap(new WeakHashMap<>());

    InTurn(RaftServer server, Duration patience) {
      this.server = server;
      this.patience = patience;
    }

    @Override
    public Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      return switch (arguments == null ? null : arguments[0]) {
        case AppendEntriesRequestProto entries when method.getName().endsWith("Async") ->
            appendsOf(entries.getServerRequest()).append(entries);
        case RequestVoteRequestProto vote when !vote.getPreVote() ->
            appendsOf(vote.getServerRequest()).between(() -> server.requestVote(vote));
        case StartLeaderElectionRequestProto order ->
            appendsOf(order.getServerRequest()).between(() -> server.startLeaderElection(order));
        case null, default -> {
          try {
            yield method.invoke(server, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        }
      };
    }

    private Appends appendsOf(RaftRpcRequestProto request) throws IOException {
      return appends.computeIfAbsent(
          server.getDivision(RaftGroupId.valueOf(request.getRaftGroupId().getId())),
          _ -> new Appends(server::appendEntriesAsync, patience));
    }
  }
}
