package io.ringhold.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/// Loads and measures clusters at the same time, with one kind of client, for [Scaling]: either the
/// cluster under test alone, or all the 3-node clusters of its control.
final class LoadedClusters implements AutoCloseable {
  private final List<RingholdCluster> clusters;
  private final Callers callers;
  private final List<CpuTime.WithoutCompilers> clocks;

  LoadedClusters(List<RingholdCluster> clusters, Callers callers) {
    this.clusters = clusters;
    this.callers = callers;
    clocks = pids(clusters).stream().map(CpuTime.WithoutCompilers::of).toList();
  }

  private static List<Long> pids(List<RingholdCluster> clusters) {
    return clusters.stream().flatMap(cluster -> cluster.subject().pids().stream()).toList();
  }

  /// Runs a workload as a warm-up, and returns whether the JIT compilers were nearly idle in it.
  boolean prime(Workload workload, Duration time)
      throws IOException, InterruptedException, ExecutionException {
    long before = CpuTime.ofCompilers(pids(clusters));
    callers.start(workload);
    Thread.sleep(time);
    callers.stop();
    return (CpuTime.ofCompilers(pids(clusters)) - before) * 1e3 / time.toNanos()
        < Rounds.COMPILING_MAX;
  }

  Measurement measure(Workload workload) throws IOException {
    return new Measurement(workload);
  }

  /// The rounds of one workload. They are added up, because Linux counts processor time in steps of
  /// 10 ms. The meters are read outside of the rounds, because that is work for the nodes.
  final class Measurement {
    private final Workload workload;
    private final List<HttpPage> metersBefore;
    private final Map<RingholdCluster, Usage> usage = new LinkedHashMap<>();

    private Measurement(Workload workload) throws IOException {
      this.workload = workload;
      metersBefore = meters();
    }

    void round(Duration warmUp, Duration measured)
        throws IOException, InterruptedException, ExecutionException {
      callers.start(workload);
      Thread.sleep(warmUp);
      long[] before = cpuMicros();
      long began = System.nanoTime();
      callers.measure();
      Thread.sleep(measured);
      long[] after = cpuMicros();
      var took = Duration.ofNanos(System.nanoTime() - began);
      var tallies = callers.stop().iterator();
      int first = 0;
      for (RingholdCluster cluster : clusters) {
        List<Long> used =
            IntStream.range(first, first + cluster.size())
                .mapToObj(node -> after[node] - before[node])
                .toList();
        usage.merge(cluster, new Usage(tallies.next(), took, used), Usage::plus);
        first += cluster.size();
      }
    }

    ScalingFigures figures() throws IOException {
      return ScalingFigures.of(
          clusters.stream().mapToInt(RingholdCluster::shards).sum(),
          List.copyOf(usage.values()),
          Batching.between(metersBefore, meters()));
    }
  }

  private long[] cpuMicros() throws IOException {
    long[] micros = new long[clocks.size()];
    for (int node = 0; node < micros.length; node++) {
      micros[node] = clocks.get(node).micros();
    }
    return micros;
  }

  private List<HttpPage> meters() throws IOException {
    List<HttpPage> pages = new ArrayList<>();
    for (RingholdCluster cluster : clusters) {
      pages.addAll(cluster.metrics());
    }
    return pages;
  }

  @Override
  public void close() {
    callers.close();
  }
}
