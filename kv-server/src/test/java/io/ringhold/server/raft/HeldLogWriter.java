package io.ringhold.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.raftlog.RaftLog;

/// Stops the thread that writes a Raft log after its next entry, as a slow disk would. Ratis has no
/// hook there, so this replaces the callback that reports the sync.
final class HeldLogWriter implements AutoCloseable {
  private final CompletableFuture<Boolean> held = new CompletableFuture<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();

  HeldLogWriter(RaftLog log) throws ReflectiveOperationException {
    Object worker = field(log, "fileLogWorker").get(log);
    Field callback = field(worker, "submitUpdateCommitEvent");
    Runnable report = (Runnable) callback.get(worker);
    long next = log.getNextIndex();
    Runnable reportAndWait =
        () -> {
          report.run();
          if (log.getFlushIndex() >= next) {
            held.complete(true);
            released.join();
          }
        };
    callback.set(worker, reportAndWait);
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  void awaitHeld() {
    assertThat(held).succeedsWithin(TestCluster.TIMEOUT);
  }

  @Override
  public void close() {
    released.complete(true);
  }
}
