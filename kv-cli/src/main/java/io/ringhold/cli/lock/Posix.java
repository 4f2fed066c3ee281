package io.ringhold.cli.lock;

import static java.lang.foreign.MemorySegment.NULL;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// The C library calls of [KeeperProcess]. The constants are the same on Linux and macOS.
@SuppressWarnings("restricted")
final class Posix {
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int F_SETFD = 2;
  private static final int FD_CLOEXEC = 1;
  private static final int WNOHANG = 1;
  private static final int ENOEXEC = 8;
  private static final short POSIX_SPAWN_SETSIGMASK = 8;

  /// File descriptors from 3 up to this number are set close-on-exec. A new JVM has fewer open.
  private static final int DESCRIPTORS = 64;

  /// A buffer size that holds a `posix_spawnattr_t` or a `sigset_t` on every platform.
  private static final int OPAQUE_BYTES = 1024;

  private static final Linker LINKER = Linker.nativeLinker();

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment status = arena.allocate(JAVA_INT);
  private final MemorySegment attributes = arena.allocate(OPAQUE_BYTES, Long.BYTES);
  private final MethodHandle spawn =
      link(
          "posix_spawnp",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS));
  private final MethodHandle waitpid =
      link("waitpid", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
  private final MethodHandle setsid = link("setsid", FunctionDescriptor.of(JAVA_INT));

  sealed interface Children {
    record OneEnded(int pid, int exitCode) implements Children {}

    record Running() implements Children {}

    record None() implements Children {}
  }

  /// Sets things up so that spawned commands inherit neither this JVM's files nor its signal mask.
  Posix() {
    var fcntl =
        link(
            "fcntl",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    for (int descriptor = 3; descriptor < DESCRIPTORS; descriptor++) {
      call(fcntl, descriptor, F_SETFD, FD_CLOEXEC);
    }
    call(link("posix_spawnattr_init", FunctionDescriptor.of(JAVA_INT, ADDRESS)), attributes);
    call(
        link("posix_spawnattr_setsigmask", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS)),
        attributes,
        arena.allocate(OPAQUE_BYTES, Long.BYTES));
    call(
        link("posix_spawnattr_setflags", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_SHORT)),
        attributes,
        POSIX_SPAWN_SETSIGMASK);
  }

  /// Makes this process the parent of descendants that get orphaned. Returns true if so (on Linux).
  boolean adoptOrphans() {
    var signature = FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG);
    return LINKER.defaultLookup().find("prctl").isPresent()
        && call(
                link("prctl", signature, Linker.Option.firstVariadicArg(1)),
                PR_SET_CHILD_SUBREAPER,
                1L)
            == 0;
  }

  /// Starts a program from the `PATH`, in the process group of this process, and returns its id.
  int spawn(List<byte[]> command, List<byte[]> environment) throws IOException {
    MemorySegment pid = arena.allocate(JAVA_INT);
    int error = spawn(pid, command, environment);
    if (error == ENOEXEC) { // a script without #!, which a shell runs
      var shell =
          Stream.of("/bin/sh", "-c", "exec \"$0\" \"$@\"").map(word -> word.getBytes(UTF_8));
      return spawn(Stream.concat(shell, command.stream()).toList(), environment);
    }
    if (error != 0) {
      throw new IOException(reason(error));
    }
    return pid.get(JAVA_INT, 0);
  }

  private int spawn(MemorySegment pid, List<byte[]> command, List<byte[]> environment) {
    try (var words = Arena.ofConfined()) {
      return call(
          spawn,
          pid,
          text(command.getFirst(), words),
          NULL,
          attributes,
          texts(command, words),
          texts(environment, words));
    }
  }

  /// Makes native calls without effect, because the JVM generates code at the first call of each
  /// signature, and should do so before the lock is held.
  void warmUp() {
    var _ = spawn(arena.allocate(JAVA_INT), List.of(new byte[0]), List.of()); // no such program
    call(link("getpid", FunctionDescriptor.of(JAVA_INT))); // the signature of setsid
    var _ = reap();
  }

  /// Starts a new session, so signals to the process group or from the terminal miss this process.
  void leaveSession() {
    call(setsid);
  }

  /// Reaps one exited child, without blocking. Otherwise it tells whether any child still runs.
  Children reap() {
    int pid = call(waitpid, -1, status, WNOHANG);
    if (pid <= 0) {
      return pid == 0 ? new Children.Running() : new Children.None();
    }
    int word = status.get(JAVA_INT, 0);
    int signal = word & 0x7f;
    return new Children.OneEnded(pid, signal == 0 ? (word >> 8) & 0xff : 128 + signal);
  }

  private static String reason(int error) {
    var text =
        (MemorySegment) invoke(link("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT)), error);
    return text.reinterpret(OPAQUE_BYTES).getString(0);
  }

  private static MemorySegment text(byte[] word, Arena arena) {
    return arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(word, word.length + 1));
  }

  private static MemorySegment texts(List<byte[]> words, Arena arena) {
    MemorySegment pointers = arena.allocate(ADDRESS, words.size() + 1L);
    for (int i = 0; i < words.size(); i++) {
      pointers.setAtIndex(ADDRESS, i, text(words.get(i), arena));
    }
    return pointers;
  }

  private static MethodHandle link(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), signature, options);
  }

  private static int call(MethodHandle function, Object... arguments) {
    return (int) invoke(function, arguments);
  }

  private static Object invoke(MethodHandle function, Object... arguments) {
    try {
      return function.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException(e); // C throws nothing
    }
  }
}
