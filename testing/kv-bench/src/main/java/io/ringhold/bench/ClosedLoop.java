package io.ringhold.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/// Generates closed-loop load: one thread for each outstanding request, which sends its next
/// request when the last one is answered.
final class ClosedLoop implements RunningLoad {
  private final Subject subject;
  private final Requests workload;
  private final Records records;
  private final List<Future<Tally>> tallies = new ArrayList<>();
  private volatile Phase phase = Phase.WARMING;

  private enum Phase {
    WARMING,
    MEASURING,
    OVER
  }

  ClosedLoop(Subject subject, Requests workload, Records records, int outstanding) {
    this.subject = subject;
    this.workload = workload;
    this.records = records;
    for (int i = 0; i < outstanding; i++) {
      var caller = new FutureTask<>(this::loop);
      tallies.add(caller);
      Thread.startVirtualThread(caller);
    }
  }

  @Override
  public void measure() {
    phase = Phase.MEASURING;
  }

  @Override
  public void stop() {
    phase = Phase.OVER;
  }

  @Override
  public Tally tally() throws InterruptedException, ExecutionException {
    var all = new Tally();
    for (Future<Tally> tally : tallies) {
      all.add(tally.get());
    }
    return all;
  }

  private Tally loop() {
    var random = new SplittableRandom();
    var tally = new Tally();
    while (phase != Phase.OVER) {
      long begun = System.nanoTime();
      boolean answered = request(random);
      if (!answered) {
        tally.allErrors++;
      }
      if (phase == Phase.MEASURING) {
        if (answered) {
          tally.nanos.recordValue(System.nanoTime() - begun);
        } else {
          tally.errors++;
        }
      }
    }
    return tally;
  }

  private boolean request(SplittableRandom random) {
    try {
      workload.request(subject.store(), records, random);
      return true;
    } catch (RuntimeException e) {
      subject.logFirstFailure(e);
      return false;
    }
  }
}
