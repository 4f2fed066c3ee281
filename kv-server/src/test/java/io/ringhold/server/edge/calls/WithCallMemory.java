package io.ringhold.server.edge.calls;

import io.grpc.netty.NettyServerBuilder;
import io.ringhold.server.time.Timing;
import java.time.Duration;

/// What a server needs for [Calls] to run on it.
public final class WithCallMemory {
  private WithCallMemory() {}

  public static void in(NettyServerBuilder server) {
    new CallLimits(MemoryBudget.ofHeap(Timing.PRODUCTION), Timing.PRODUCTION).limit(server);
  }

  public static void in(NettyServerBuilder server, long limit) {
    new CallLimits(new MemoryBudget(limit, Duration.ofSeconds(10)), Timing.PRODUCTION)
        .limit(server);
  }
}
