package io.ringhold.cli.bulk;

import io.ringhold.cli.records.RecordForm;
import io.ringhold.tooling.console.Utf8;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/// Buffers the lines of an export so that its output never looks complete before it is. Each call
/// of `write` takes one whole line.
///
/// An export that fails ends with [RecordForm#INCOMPLETE]. A process that is killed cannot write
/// that, so the output always pauses one byte into a line, where readers refuse it as cut off.
final class ExportStream extends OutputStream {
  private static final int BUFFER_BYTES = 1 << 16;

  private final OutputStream out;
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private boolean hasWritten;
  private boolean hasEnded;

  ExportStream(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int octet) {
    throw new UnsupportedOperationException("an export is written in whole lines");
  }

  @Override
  public synchronized void write(byte[] line, int offset, int length) throws IOException {
    if (hasEnded) {
      return;
    }
    buffer.write(line[offset]);
    // The first byte goes out at once, because an empty output is a complete export too.
    if (!hasWritten || buffer.size() >= BUFFER_BYTES) {
      hasWritten = true;
      drain();
    }
    buffer.write(line, offset + 1, length - 1);
  }

  /// Ends the export as complete.
  synchronized void finish() throws IOException {
    hasEnded = true;
    drain();
  }

  /// Ends the export as incomplete, unless it has ended already.
  synchronized void abort() {
    if (hasEnded) {
      return;
    }
    buffer.writeBytes(Utf8.bytes(RecordForm.INCOMPLETE + "\n"));
    try {
      finish();
    } catch (IOException _) {
      // Nobody can read the output any more, and the caller reports the first failure.
    }
  }

  private void drain() throws IOException {
    buffer.writeTo(out);
    buffer.reset();
    out.flush();
  }
}
