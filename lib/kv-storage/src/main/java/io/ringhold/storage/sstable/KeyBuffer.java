package io.ringhold.storage.sstable;

import org.jspecify.annotations.Nullable;

/// A double buffer in which a table cursor assembles its current key, and keeps the previous one.
/// The block's prefix is copied into each half only once per block.
final class KeyBuffer {
  private static final byte[] NONE = new byte[0];
  private static final int SPARE = 16;

  private byte[] halves = NONE;
  private @Nullable Block block;

  /// How many of the buffer's two halves still lack the key prefix of the current block.
  private int foreign;

  private int at;

  /// Switches to the buffer's other half, so the previous key stays readable. That half gets the
  /// block's key prefix, and room for a key of this size.
  void turn(Block block, int bytes) {
    if (2 * bytes > halves.length) {
      halves = new byte[2 * (bytes + SPARE)];
      this.block = null;
    }
    if (this.block != block) {
      this.block = block;
      foreign = 2;
    }
    at = at == 0 ? halves.length / 2 : 0;
    if (foreign > 0) {
      foreign--;
      block.copyPrefix(halves, at);
    }
  }

  byte[] bytes() {
    return halves;
  }

  int at() {
    return at;
  }
}
