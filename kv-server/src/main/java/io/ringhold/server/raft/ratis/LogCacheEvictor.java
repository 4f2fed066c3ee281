package io.ringhold.server.raft.ratis;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;

/// Removes entries from the heap that are on disk, and that nobody needs soon.
///
/// Ratis 3.3.0 keeps a context with the whole entry from when a follower appends it until it is
/// applied. It also evicts at most one cached segment for each new one, and misses some. So a
/// follower that receives faster than it applies would run out of heap, and so would a leader with
/// a long log. Ratis reads the segments and makes the contexts again when it needs them.
public final class LogCacheEvictor {
  private static final Field TRANSACTIONS;
  private static final Field CONTEXTS;
  private static final Field CACHE;
  private static final Method CACHED_SEGMENTS;
  private static final Method EVICT_ONE;
  private static final Method LAST_CLOSED_INDEX;
  private static final Field WRITER;
  private static final Field EVICTABLE_INDEX;

  static {
    try {
      var server = Class.forName("org.apache.ratis.server.impl.RaftServerImpl");
      TRANSACTIONS = server.getDeclaredField("transactionManager");
      CONTEXTS = TRANSACTIONS.getType().getDeclaredField("contexts");
      CACHE = SegmentedRaftLog.class.getDeclaredField("cache");
      CACHED_SEGMENTS = CACHE.getType().getDeclaredMethod("getCachedSegmentNum");
      EVICT_ONE = SegmentedRaftLog.class.getDeclaredMethod("checkAndEvictCache");
      LAST_CLOSED_INDEX = CACHE.getType().getDeclaredMethod("getLastIndexInClosedSegments");
      WRITER = SegmentedRaftLog.class.getDeclaredField("fileLogWorker");
      EVICTABLE_INDEX = WRITER.getType().getDeclaredField("safeCacheEvictIndex");
      AccessibleObject.setAccessible(
          new AccessibleObject[] {
            TRANSACTIONS,
            CONTEXTS,
            CACHE,
            CACHED_SEGMENTS,
            EVICT_ONE,
            LAST_CLOSED_INDEX,
            WRITER,
            EVICTABLE_INDEX
          },
          true);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the log of Ratis has changed", e);
    }
  }

  private LogCacheEvictor() {}

  /// Lets Ratis evict closed log segments from its cache. After a start it evicts none newer than
  /// the tables until it writes a segment, so a replay would fill the heap. Call it before appends.
  public static void allowForStoredSegments(RaftLog log) {
    long lastClosed = (Long) reflect(() -> LAST_CLOSED_INDEX.invoke(CACHE.get(log)));
    var evictable = (RaftLogIndex) reflect(() -> EVICTABLE_INDEX.get(WRITER.get(log)));
    var _ = evictable.updateToMax(lastClosed, _ -> {});
  }

  /// Drops cached log segments and per-entry contexts from the heap. It may take the log's lock.
  public static void evict(RaftServer.Division replica) {
    contexts(replica).clear();
    RaftLog log = replica.getRaftLog();
    long before = Long.MAX_VALUE;
    for (long now = cachedSegments(log); now > 1 && now < before; now = cachedSegments(log)) {
      before = now;
      var _ = reflect(() -> EVICT_ONE.invoke(log));
    }
  }

  /// Returns Ratis' contexts of unapplied entries. A leader's own proposals, which clients wait
  /// for, are in `PendingRequests` instead.
  static Map<?, ?> contexts(RaftServer.Division replica) {
    return (Map<?, ?>) reflect(() -> CONTEXTS.get(TRANSACTIONS.get(replica)));
  }

  static long cachedSegments(RaftLog log) {
    return (Long) reflect(() -> CACHED_SEGMENTS.invoke(CACHE.get(log)));
  }

  private interface Access {
    Object get() throws ReflectiveOperationException;
  }

  private static Object reflect(Access access) {
    try {
      return access.get();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the cache of a Raft log could not be evicted", e);
    }
  }
}
