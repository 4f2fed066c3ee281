package io.ringhold.server.protocols;

import io.quarkus.arc.Arc;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.node.NodeHolder;
import java.lang.reflect.Field;
import java.util.concurrent.Callable;

/// Raises `ringhold.disk-free-mib-min` of the running node above the size of any disk. To fill the
/// real one would harm others, and race with them. Nothing else in this package reaches into the
/// server.
final class FullDisk {
  private FullDisk() {}

  static <T> T during(Callable<T> request) throws Exception {
    DiskGuard guard = Arc.container().instance(NodeHolder.class).get().serving().disk();
    Field mark = DiskGuard.class.getDeclaredField("freeBytesMin");
    mark.setAccessible(true);
    long configured = mark.getLong(guard);
    mark.setLong(guard, 1L << 60);
    try {
      return request.call();
    } finally {
      mark.setLong(guard, configured);
    }
  }
}
