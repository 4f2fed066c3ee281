package io.ringhold.server.edge.load;

import io.grpc.netty.NettyServerBuilder;
import io.ringhold.server.time.Timing;
import java.time.Duration;
import java.util.function.LongSupplier;

/// What a server needs for [Calls] to run on it.
public final class WithCallMemory {
  private WithCallMemory() {}

  /// @param taken of a budget that has no other call
  public record OneCall(CallMemory memory, LongSupplier taken) {}

  public static OneCall oneCall() {
    return oneCall(MemoryBudget.ofHeap(Timing.PRODUCTION).limit());
  }

  public static OneCall oneCall(long limit) {
    var budget = new MemoryBudget(limit, Timing.PRODUCTION.stallUnderPressure());
    return new OneCall(new CallMemory(budget), budget::taken);
  }

  public static void in(NettyServerBuilder server) {
    new CallLimits(MemoryBudget.ofHeap(Timing.PRODUCTION), Timing.PRODUCTION).limit(server);
  }

  public static void in(NettyServerBuilder server, long limit) {
    new CallLimits(new MemoryBudget(limit, Duration.ofSeconds(10)), Timing.PRODUCTION)
        .limit(server);
  }
}
