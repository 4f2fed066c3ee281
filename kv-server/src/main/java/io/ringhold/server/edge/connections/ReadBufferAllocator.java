package io.ringhold.server.edge.connections;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import java.util.function.BooleanSupplier;

/// Netty's adaptive receive buffer allocator, with a cap that rises once [LargeFrames] are allowed.
/// A connection keeps the allocator of its first read, so it cannot be replaced then.
final class ReadBufferAllocator extends AdaptiveRecvByteBufAllocator {
  private static final int USUAL_BYTES_MAX = 64 << 10;
  private static final int BYTES_MIN = 64;
  private static final int FIRST_BYTES = 2 << 10;

  private final BooleanSupplier mayBeLarge;

  ReadBufferAllocator(BooleanSupplier mayBeLarge) {
    super(BYTES_MIN, FIRST_BYTES, LargeFrames.FRAME_BYTES);
    this.mayBeLarge = mayBeLarge;
  }

  @Override
  @SuppressWarnings("deprecation") // Netty 4.1 still asks for a Handle
  public Handle newHandle() {
    return new DelegatingHandle(super.newHandle()) {
      @Override
      public ByteBuf allocate(ByteBufAllocator allocator) {
        return allocator.ioBuffer(
            mayBeLarge.getAsBoolean() ? guess() : Math.min(guess(), USUAL_BYTES_MAX));
      }
    };
  }
}
