package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;

/// What a running node takes of its Linux machine.
///
/// @param heapMib of the objects that survive a full collection
record Footprint(double heapMib, double residentMib, long threads, long files, double diskMib) {
  private static final double MIB = 1 << 20;

  /// @param histogram gets the number and size of the live objects of each class
  static Footprint of(ServerProcess node, Path histogram) throws IOException, InterruptedException {
    Path process = Path.of("/proc", Long.toString(node.pid()));
    // The collection comes last, because it gives memory back to the system.
    String status = Files.readString(process.resolve("status"));
    long files = entries(process.resolve("fd").toFile()).length;
    return new Footprint(
        liveBytes(node, histogram) / MIB,
        number(status, "VmRSS:") * 1024 / MIB,
        number(status, "Threads:"),
        files,
        bytes(node.dataDirectory().toFile()) / MIB);
  }

  private static long liveBytes(ServerProcess node, Path histogram)
      throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    new ProcessBuilder(jcmd, Long.toString(node.pid()), "GC.class_histogram")
        .redirectErrorStream(true)
        .redirectOutput(histogram.toFile())
        .start()
        .waitFor();
    return number(Files.readString(histogram), "Total +\\d+");
  }

  private static long number(String text, String after) {
    var found = Pattern.compile("(?m)^" + after + "\\s+(\\d+)").matcher(text);
    assertThat(found.find()).as("a line with '%s' in: %s", after, text).isTrue();
    return Long.parseLong(found.group(1));
  }

  /// Unlike `Files.walk`, this does not fail when a compaction deletes a file meanwhile.
  private static long bytes(File file) {
    return file.length() + Arrays.stream(entries(file)).mapToLong(Footprint::bytes).sum();
  }

  private static File[] entries(File directory) {
    return directory.listFiles() instanceof File[] entries ? entries : new File[0];
  }

  @Override
  public String toString() {
    return "heap %.0f, RSS %.0f, disk %.0f MiB, %d threads, %d files"
        .formatted(heapMib, residentMib, diskMib, threads, files);
  }
}
