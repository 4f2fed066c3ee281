package io.ringhold.bench;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A running store under benchmark, with its name, its client and the ids of its processes.
final class Subject implements AutoCloseable {
  private final String name;
  private final Store store;
  private final List<Long> pids;
  private final AtomicBoolean failureLogged = new AtomicBoolean();
  private @Nullable GoCallers goCallers;

  /// Creates a store to measure. `pids` are its server processes, or empty if they are unknown.
  Subject(String name, Store store, List<Long> pids) {
    this.name = name;
    this.store = store;
    this.pids = pids;
  }

  String name() {
    return name;
  }

  Store store() {
    return store;
  }

  List<Long> pids() {
    return pids;
  }

  void setGoCallers(GoCallers callers) {
    goCallers = callers;
  }

  GoCallers goCallers() {
    return Objects.requireNonNull(goCallers);
  }

  RunningLoad startLoad(Cell cell, Records records) {
    return cell.isJava()
        ? new ClosedLoop(this, cell.workload(), records, cell.outstanding())
        : goCallers().startLoad(cell);
  }

  void logFirstFailure(RuntimeException failure) {
    if (failureLogged.compareAndSet(false, true)) {
      System.err.println("bench: " + name + ": " + failure.getMessage());
    }
  }

  @Override
  public void close() {
    if (goCallers != null) {
      goCallers.close();
    }
    store.close();
  }
}
