package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TxnPacerTest {
  private static final boolean COMMIT = true;
  private static final boolean READ = false;

  private record Request(boolean isCommit, long madeAt, CompletableFuture<String> answer)
      implements TxnPacer.Request {}

  private record Timer(long at, Runnable task) {}

  private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::at));
  private final List<List<Request>> sent = new ArrayList<>();
  private long now;
  private long longestDelay;
  private final TxnPacer<Request> pacer =
      new TxnPacer<>(
          () -> now,
          (nanos, task) -> timers.add(new Timer(now + nanos, task)),
          round -> {
            longestDelay = Math.max(longestDelay, now - round.get(0).madeAt());
            sent.add(round);
          });

  @Test
  void onlyRequestsWithTimeToABusyClusterArePaced() {
    assertThat(pacer.paces(Duration.ofSeconds(3))).isFalse();
    pacer.noteBusy();
    assertThat(pacer.paces(Duration.ofSeconds(3))).isTrue();
    assertThat(pacer.paces(Duration.ofMillis(500))).isFalse();
    pass(Duration.ofSeconds(1));
    assertThat(pacer.paces(Duration.ofSeconds(3))).isFalse();
  }

  @Test
  void aLoneCallerNeverWaits() {
    for (int i = 1; i <= 9; i++) {
      var request = submit(1, i % 3 == 0);
      assertThat(sent).hasSize(i);
      answer(request);
    }
  }

  @Test
  void readsGoFirstAndTheirCommitsJoinTheOthers() {
    answer(underWay(8));
    submit(3, COMMIT);
    var reads = submit(5, READ);
    assertThat(sent).containsExactly(reads);
    answer(reads);
    submit(5, COMMIT);
    assertThat(sent).map(List::size).containsExactly(5, 8);
  }

  @Test
  void aCommitThatStartsARoundOfBlockedReadsIsSentInTime() {
    answer(underWay(2));
    var read = submit(1, READ);
    var commit = submit(1, COMMIT);
    pass(TxnPacer.DELAY_MAX);
    assertThat(sent).containsExactly(read, commit);
  }

  @Test
  void aSteadyFlowOfReadsDoesNotStarveACommit() {
    var last = underWay(4);
    var commit = submit(1, COMMIT);
    for (int round = 0; round <= TxnPacer.READ_ROUNDS_MAX; round++) {
      var next = submit(4, READ);
      answer(last);
      last = next;
    }
    assertThat(sent).hasSize(TxnPacer.READ_ROUNDS_MAX + 1).last().isEqualTo(commit);
  }

  @Test
  void aBlockedRequestAndACallerThatLeftAreNotAwaitedForLong() {
    var round = underWay(8);
    pass(Duration.ofMillis(5));
    answer(round.subList(0, 7));
    var next = submit(6, READ);
    pass(Duration.ofMillis(5));
    assertThat(sent).isEmpty();
    pass(TxnPacer.QUIET);
    assertThat(sent).containsExactly(next);
  }

  @Test
  void eachRequestIsSentOnceAndInTimeWhateverIsAnswered() {
    long seed = Long.getLong("ringhold.seed", System.nanoTime());
    var random = new Random(seed);
    List<Request> all = new ArrayList<>();
    for (int step = 0; step < 500; step++) {
      all.addAll(submit(1 + random.nextInt(3), random.nextBoolean()));
      var last = sent.get(sent.size() - 1);
      answer(last.subList(0, random.nextInt(last.size() + 1)));
      pass(Duration.ofMillis(random.nextInt(30)));
    }
    pass(TxnPacer.DELAY_MAX);
    assertThat(sent.stream().flatMap(List::stream))
        .as("seed %d", seed)
        .containsExactlyInAnyOrderElementsOf(all);
    assertThat(longestDelay).as("seed %d", seed).isLessThanOrEqualTo(TxnPacer.DELAY_MAX.toNanos());
  }

  /// Returns a round of commits that has just been sent.
  private List<Request> underWay(int size) {
    var first = submit(1, READ);
    var round = submit(size, COMMIT);
    answer(first);
    assertThat(sent).containsExactly(first, round);
    sent.clear();
    return round;
  }

  private List<Request> submit(int count, boolean isCommit) {
    var requests =
        Stream.generate(() -> new Request(isCommit, now, new CompletableFuture<>()))
            .limit(count)
            .toList();
    requests.forEach(pacer::submit);
    return requests;
  }

  private static void answer(List<Request> requests) {
    requests.forEach(request -> request.answer().complete("done"));
  }

  private void pass(Duration time) {
    long end = now + time.toNanos();
    while (timers.stream().anyMatch(timer -> timer.at() <= end)) {
      Timer due = timers.remove();
      now = due.at();
      due.task().run();
    }
    now = end;
  }
}
