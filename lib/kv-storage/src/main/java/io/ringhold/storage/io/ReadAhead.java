package io.ringhold.storage.io;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Arrays;

/// Serves reads that follow each other from one larger read. The file must not change.
///
/// It reads ahead at most as many bytes as were just read in a row, so a short run wastes little.
public final class ReadAhead implements ReadFile {
  static final int WINDOW_BYTES = 128 << 10;

  private final ReadFile file;
  private final long size;

  /// The bytes read ahead. The reference is weak, because files stay open after their scan.
  private WeakReference<byte[]> window = new WeakReference<>(null);

  private long windowAt;
  private long runAt;
  private long lastEnd;

  public ReadAhead(ReadFile file, long size) {
    this.file = file;
    this.size = size;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public synchronized byte[] read(long offset, int length) throws IOException {
    if (offset != lastEnd) {
      runAt = offset;
    }
    lastEnd = offset + length;
    byte[] bytes = window.get();
    if (bytes == null || offset < windowAt || lastEnd > windowAt + bytes.length) {
      long ahead = Math.min(Math.min(WINDOW_BYTES, lastEnd - runAt), size - offset);
      if (ahead <= length) {
        return file.read(offset, length);
      }
      bytes = file.read(offset, (int) ahead);
      window = new WeakReference<>(bytes);
      windowAt = offset;
    }
    int from = (int) (offset - windowAt);
    return Arrays.copyOfRange(bytes, from, from + length);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
