package io.ringhold.verify.nemesis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.client.Condition;
import io.ringhold.client.KvClient;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.workload.OperationRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// A fault that adds three times the run's clients for some seconds, all writing at full speed.
///
/// Each added client has its own key. That is cheap to check, and it tells the checkers to which
/// shard a write of unknown outcome has gone.
final class OverloadFaults {
  private static final int TIMES_THE_CLIENTS = 3;
  private static final int MILLIS_MIN = 4_000;
  private static final int MILLIS_MAX = 8_000;
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /// A client's pause after a failure. Without it, refused clients would starve the nodes of CPU.
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

  /// The history's id for the first extra client. Ids count down, below those of [SessionFaults].
  private static final int FIRST_PROCESS = -100;

  private final ProcessCluster cluster;
  private final FaultLog log;
  private final Consumer<Operation> history;
  private final int clients;

  /// The next extra client's id. None is reused, as the checkers treat each id as one session.
  private int nextProcess = FIRST_PROCESS;

  OverloadFaults(
      ProcessCluster cluster, FaultLog log, Consumer<Operation> history, int usualClients) {
    this.cluster = cluster;
    this.log = log;
    this.history = history;
    this.clients = TIMES_THE_CLIENTS * usualClients;
  }

  List<Fault> faults() {
    return List.of(new Fault(FaultKind.OVERLOAD, "more clients", 1, this::run));
  }

  private void run(Fault fault, Random random) throws InterruptedException {
    var over = new AtomicBoolean();
    try (var kv = cluster.client(DEADLINE);
        var _ = log.begin(fault, "%,d more clients".formatted(clients), Outage.NONE)) {
      var threads = Executors.newVirtualThreadPerTaskExecutor();
      try {
        for (int i = 0; i < clients; i++) {
          int process = nextProcess--;
          threads.execute(() -> write(kv, process, over));
        }
        Thread.sleep(random.nextInt(MILLIS_MIN, MILLIS_MAX));
      } finally {
        over.set(true);
        threads.close(); // their last writes belong to the history too
      }
    }
  }

  private void write(KvClient kv, int process, AtomicBoolean over) {
    var recorder = new OperationRecorder(process, history);
    String key = "overload/" + -process;
    for (long number = 1; !over.get(); number++) {
      String value = process + "." + number;
      Outcome outcome =
          recorder.record(
              null,
              new Action.Put(key, value, Condition.NONE),
              () -> {
                var written =
                    kv.put("", key.getBytes(UTF_8), value.getBytes(UTF_8), Condition.NONE);
                return new Outcome.Ok(written.receipt(), List.of(written.version()), List.of());
              });
      if (!(outcome instanceof Outcome.Ok)) {
        LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
      }
    }
  }
}
