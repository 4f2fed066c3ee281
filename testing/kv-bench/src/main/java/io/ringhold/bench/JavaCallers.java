package io.ringhold.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/// Closed-loop load generators that run as threads of the benchmark's own JVM.
final class JavaCallers implements Callers {
  private final List<Subject> subjects;
  private final Records records;
  private final int perNode;
  private List<ClosedLoop> loops = List.of();

  /// Connects one client to each cluster. Each will keep `perNode` requests per node in flight.
  JavaCallers(
      Function<List<String>, Store> connect,
      List<RingholdCluster> clusters,
      Records records,
      int perNode) {
    this.records = records;
    this.perNode = perNode;
    subjects =
        clusters.stream()
            .map(cluster ->
                new Subject(
                    cluster.subject().name(),
                    connect.apply(cluster.endpoints()),
                    cluster.subject().pids()))
            .toList();
  }

  @Override
  public void start(Workload workload) {
    loops =
        subjects.stream()
            .map(subject ->
                new ClosedLoop(subject, workload, records, perNode * subject.pids().size()))
            .toList();
  }

  @Override
  public void measure() {
    loops.forEach(ClosedLoop::measure);
  }

  @Override
  public List<Tally> stop() throws InterruptedException, ExecutionException {
    loops.forEach(ClosedLoop::stop);
    List<Tally> tallies = new ArrayList<>();
    for (ClosedLoop loop : loops) {
      tallies.add(loop.tally());
    }
    return tallies;
  }

  @Override
  public void close() {
    loops.forEach(ClosedLoop::stop);
    subjects.forEach(Subject::close);
  }
}
