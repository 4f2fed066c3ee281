package io.ringhold.client;

import io.grpc.Context;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Tracks the leases and snapshots that a client holds on the nodes, and releases them on close.
/// Each would expire by itself, so a release that fails is no error.
final class HeldResources {
  private static final int THREADS_MAX = 32;

  private final Duration timeout;
  private final Set<Resource> held = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /// @param timeout how long [#releaseAll] waits for a cluster that does not answer
  HeldResources(Duration timeout) {
    this.timeout = timeout;
  }

  final class Resource {
    private final FutureTask<Boolean> release;

    private Resource(Runnable release) {
      this.release =
          new FutureTask<>(
              () -> {
                try {
                  release.run();
                } finally {
                  held.remove(this);
                }
              },
              true);
    }

    /// Runs the release action, at most once. It ignores the thread's interrupt flag and cancelled
    /// gRPC context, because a task that was ended in those ways must still release what it holds.
    void release() {
      boolean wasInterrupted = Thread.interrupted();
      Context.ROOT.run(release);
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }

    /// Stops tracking the resource, so that it is never released.
    void forget() {
      release.cancel(false);
      held.remove(this);
    }

    private void await(Deadline deadline) throws InterruptedException {
      try {
        release.get(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException | TimeoutException | CancellationException e) {
        // It has ended already, or will end by itself.
      }
    }
  }

  /// Tracks a resource. If the client is closing, the resource is released at once.
  Resource add(Runnable release) {
    var resource = new Resource(release);
    held.add(resource);
    if (closed) {
      resource.release();
    }
    return resource;
  }

  /// Releases all resources, and also waits for the releases that other threads have begun.
  void releaseAll() {
    closed = true;
    List<Resource> all = List.copyOf(held);
    for (int i = 0; i < Math.min(THREADS_MAX, all.size()); i++) {
      DaemonThreads.start("ringhold-release", () -> all.forEach(Resource::release));
    }
    var deadline = Deadline.in(timeout);
    boolean wasInterrupted = Thread.interrupted();
    try {
      for (Resource resource : all) {
        resource.await(deadline);
      }
    } catch (InterruptedException e) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
