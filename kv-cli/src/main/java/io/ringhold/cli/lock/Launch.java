package io.ringhold.cli.lock;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The command and environment that a [KeeperProcess] runs, as bytes that no locale can change.
///
/// @param environment each as `NAME=value`
/// @param grace how long processes may take to end after the command itself has ended
public record Launch(List<byte[]> command, List<byte[]> environment, Duration grace) {
  void writeTo(DataOutputStream out) throws IOException {
    write(command, out);
    write(environment, out);
    out.writeLong(grace.toNanos());
  }

  static Launch readFrom(DataInputStream in) throws IOException {
    return new Launch(read(in), read(in), Duration.ofNanos(in.readLong()));
  }

  private static void write(List<byte[]> words, DataOutputStream out) throws IOException {
    out.writeInt(words.size());
    for (byte[] word : words) {
      out.writeInt(word.length);
      out.write(word);
    }
  }

  private static List<byte[]> read(DataInputStream in) throws IOException {
    var words = new ArrayList<byte[]>();
    for (int left = in.readInt(); left > 0; left--) {
      byte[] word = new byte[in.readInt()];
      in.readFully(word);
      words.add(word);
    }
    return words;
  }
}
