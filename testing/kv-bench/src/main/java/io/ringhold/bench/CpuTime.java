package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the processor time that processes have used from `/proc/PID/stat`.
final class CpuTime {
  // Linux counts in ticks of USER_HZ, which is 100 on every architecture that Java runs on.
  private static final long TICK_MICROS = 10_000;

  // Fields 14 and 15, utime and stime, counted from behind the name, which is field 2 and may hold
  // spaces.
  private static final int UTIME = 11;

  private static final Pattern COMPILER = Pattern.compile("\\(C[12] Compil");

  private CpuTime() {}

  /// Returns the user and system time of all the processes in µs; empty if it is unavailable.
  static OptionalLong of(List<Long> pids) {
    long micros = 0;
    for (long pid : pids) {
      try {
        micros += parse(Files.readString(Path.of("/proc", Long.toString(pid), "stat")));
      } catch (IOException e) {
        return OptionalLong.empty();
      }
    }
    return pids.isEmpty() ? OptionalLong.empty() : OptionalLong.of(micros);
  }

  /// Returns the time in µs of the JIT compiler threads of these processes and of this one. Threads
  /// whose time cannot be read count as 0.
  static long ofCompilers(List<Long> pids) {
    return Stream.concat(pids.stream(), Stream.of(ProcessHandle.current().pid()))
        .flatMap(pid -> ThreadFiles.read(pid, "stat").values().stream())
        .filter(stat -> COMPILER.matcher(stat).find())
        .mapToLong(CpuTime::parse)
        .sum();
  }

  /// The clock of one JVM without its compilers. It knows their threads, so that a reading is
  /// quick. The JVM must not start or end such threads later.
  record WithoutCompilers(Path process, List<Path> compilers) {
    static final String JVM_FLAG = "-XX:-UseDynamicNumberOfCompilerThreads";

    static WithoutCompilers of(long pid) {
      return new WithoutCompilers(
          Path.of("/proc", Long.toString(pid)),
          ThreadFiles.read(pid, "stat").entrySet().stream()
              .filter(thread -> COMPILER.matcher(thread.getValue()).find())
              .map(Map.Entry::getKey)
              .toList());
    }

    long micros() throws IOException {
      try {
        long micros = parse(Files.readString(process.resolve("stat")));
        for (Path compiler : compilers) {
          micros -= parse(Files.readString(compiler.resolve("stat")));
        }
        return micros;
      } catch (IOException e) {
        throw new IOException(
            "cannot read " + process + ": a node has ended, or this is not Linux", e);
      }
    }
  }

  static long parse(String stat) {
    var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[UTIME]) + Long.parseLong(fields[UTIME + 1])) * TICK_MICROS;
  }
}
