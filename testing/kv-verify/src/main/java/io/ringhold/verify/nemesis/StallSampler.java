package io.ringhold.verify.nemesis;

import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.NodeStatus;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ServerProcess;
import io.ringhold.verify.check.Violation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Polls the progress of moves and replicas during a run, and feeds the samples to [StallChecker].
public final class StallSampler implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  private final ProcessCluster cluster;
  private final FaultLog faults;
  private final KvClient client;
  private final Thread thread = Thread.ofVirtual().name("stall-watch").unstarted(this::watch);
  private volatile List<Violation> violations = List.of();
  private volatile boolean closed;

  public StallSampler(ProcessCluster cluster, FaultLog faults) {
    this.cluster = cluster;
    this.faults = faults;
    this.client = cluster.client(DEADLINE);
  }

  public void start() {
    thread.start();
  }

  public List<Violation> violations() {
    return violations;
  }

  private void watch() {
    var stalls = new StallChecker();
    try (client) {
      while (!closed) {
        long since = System.nanoTime();
        Thread.sleep(PAUSE);
        sample(stalls, since);
        violations = stalls.violations();
      }
    } catch (InterruptedException _) {
      // The run is over.
    }
  }

  private void sample(StallChecker stalls, long sinceNanos) {
    if (faults.events().stream()
        .anyMatch(fault ->
            fault.kind().equals(FaultKind.OVERLOAD.word()) && fault.endNanos() > sinceNanos)) {
      stalls.skip();
      return;
    }
    try {
      stalls.add(new StatusSample(client.admin().cluster().known(), statuses(sinceNanos)));
    } catch (KvException _) {
      stalls.skip();
    }
  }

  private Map<String, NodeStatus> statuses(long sinceNanos) {
    Set<String> harmed = harmed(sinceNanos);
    Map<String, NodeStatus> statuses = new HashMap<>();
    for (ServerProcess node : cluster.nodes()) {
      try {
        if (node.isRunning() && !harmed.contains(node.name())) {
          statuses.put(node.name(), client.admin().status(ProcessCluster.endpoint(node)));
        }
      } catch (KvException _) {
        // A node that does not answer is left out, and so excuses whatever depends on it.
      }
    }
    statuses.keySet().removeAll(harmed(sinceNanos));
    return statuses;
  }

  private Set<String> harmed(long sinceNanos) {
    Set<String> harmed = new HashSet<>();
    for (FaultLog.OutageSpan span : faults.outages()) {
      if (span.endNanos() > sinceNanos && !isLostDisk(span)) {
        harmed.addAll(span.outage().down());
        span.outage().apart().forEach(harmed::addAll);
      }
    }
    return harmed;
  }

  /// Whether an outage is due to a wiped or rolled-back disk, which does not excuse a stalled node.
  private boolean isLostDisk(FaultLog.OutageSpan span) {
    return faults.events().stream()
        .anyMatch(fault -> fault.beginNanos() == span.beginNanos() && fault.losesDisk());
  }

  /// Stops the sampling thread, which closes the client itself so that no call finds it closed.
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
