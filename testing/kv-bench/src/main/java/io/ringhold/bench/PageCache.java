package io.ringhold.bench;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/// Removes files from the page cache of Linux. Unlike `/proc/sys/vm/drop_caches` it needs no root,
/// and leaves the programs' own files cached.
final class PageCache {
  private static final int O_RDONLY = 0;
  private static final int POSIX_FADV_DONTNEED = 4;
  private static final MethodHandle OPEN = function("open", ADDRESS, JAVA_INT);
  private static final MethodHandle FADVISE =
      function("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
  private static final MethodHandle CLOSE = function("close", JAVA_INT);

  private PageCache() {}

  /// Evicts the pages of the file that have been written to the disk. It ignores a file that cannot
  /// be opened, because a running node deletes files all the time.
  static void evict(Path file) throws IOException {
    try (var arena = Arena.ofConfined()) {
      int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(file.toString()), O_RDONLY);
      if (descriptor >= 0) {
        int error = (int) FADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED);
        var _ = (int) CLOSE.invokeExact(descriptor);
        if (error != 0) {
          throw new IOException("posix_fadvise returned the error number " + error);
        }
      }
    } catch (Throwable e) {
      throw new IOException(file + " could not be removed from the page cache: " + e, e);
    }
  }

  @SuppressWarnings("restricted") // The script `bench` enables native access.
  private static MethodHandle function(String name, MemoryLayout... arguments) {
    var linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
  }
}
