package io.ringhold.server.raft.ratis;

import com.google.common.util.concurrent.MoreExecutors;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/// Chooses the thread for each RPC on the Raft port. RPCs on the read and write path stay on the
/// network thread, as a handoff would cost more than the work. Those that may block go to a pool.
record RaftCallDispatcher(RaftNodeHooks hooks)
    implements ServerCallExecutorSupplier, ServerInterceptor {
  private static final Executor MAY_BLOCK =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("raft-call-", 0).factory());

  /// Installs the dispatcher. Add it last, so other interceptors run on the thread it chooses.
  void addTo(ServerBuilder<?> server) {
    server.directExecutor().callExecutor(this).intercept(this);
  }

  @Override
  public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
    return appends(call) || hooks.isInstant(call.getMethodDescriptor().getFullMethodName())
        ? null
        : MAY_BLOCK;
  }

  private static boolean appends(ServerCall<?, ?> call) {
    return RaftServerProtocolServiceGrpc.getAppendEntriesMethod()
        .getFullMethodName()
        .equals(call.getMethodDescriptor().getFullMethodName());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!appends(call)) {
      return next.startCall(call, headers);
    }
    var flow = new Flow(MAY_BLOCK, System::nanoTime);
    ServerCall<Q, A> watched =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendMessage(A reply) {
            flow.answered((AppendEntriesReplyProto) reply);
            super.sendMessage(reply);
          }
        };
    ServerCall.Listener<Q> ratis = next.startCall(watched, headers);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q request) {
        flow.request(() -> ratis.onMessage(request));
      }

      @Override
      public void onHalfClose() {
        flow.aside(ratis::onHalfClose);
      }

      @Override
      public void onCancel() {
        flow.aside(ratis::onCancel);
      }

      @Override
      public void onComplete() {
        flow.aside(ratis::onComplete);
      }
    };
  }

  /// Runs one leader's requests to one replica in order, on the network thread if none will block.
  ///
  /// Ratis blocks a request that changes the replica's term or role, or finds its log busy. A
  /// replica that has just confirmed all earlier entries of this leader has neither to do. At worst
  /// it votes in a handover at that moment, and the request waits for that one sync.
  static final class Flow {
    /// How long after an acknowledged append the next one may run on the network thread. This is
    /// far below an election timeout.
    static final Duration JUST_NOW = Duration.ofMillis(50);

    private final Executor inOrder;
    private final LongSupplier nanos;
    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicInteger elsewhere = new AtomicInteger();
    private volatile long steadyUntilNanos;

    Flow(Executor mayBlock, LongSupplier nanos) {
      this.inOrder = MoreExecutors.newSequentialExecutor(mayBlock);
      this.nanos = nanos;
      this.steadyUntilNanos = nanos.getAsLong();
    }

    void request(Runnable append) {
      if (unanswered.getAndIncrement() == 0
          && elsewhere.get() == 0
          && steadyUntilNanos - nanos.getAsLong() > 0) {
        append.run();
      } else {
        aside(append);
      }
    }

    void answered(AppendEntriesReplyProto reply) {
      boolean confirms = reply.getResult() == AppendResult.SUCCESS && !reply.getIsHearbeat();
      steadyUntilNanos = nanos.getAsLong() + (confirms ? JUST_NOW.toNanos() : 0);
      unanswered.decrementAndGet();
    }

    private void aside(Runnable event) {
      elsewhere.incrementAndGet();
      inOrder.execute(() -> {
        try {
          event.run();
        } finally {
          elsewhere.decrementAndGet();
        }
      });
    }
  }
}
