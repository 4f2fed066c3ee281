package io.ringhold.server.edge.load;

import io.grpc.netty.NettyServerBuilder;
import io.ringhold.server.time.Timing;
import java.time.Duration;
import java.util.function.LongSupplier;

/// What a server needs for [CallRunner] to run on it.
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

  /// Returns how much of the limit is taken.
  public static LongSupplier in(NettyServerBuilder server, long limit) {
    var budget = new MemoryBudget(limit, Duration.ofSeconds(10));
    var limits = new CallLimits(budget, Timing.PRODUCTION);
    limits.limit(server.intercept(limits));
    return budget::taken;
  }
}
