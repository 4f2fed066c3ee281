package io.ringhold.verify.available;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.KvException;
import io.ringhold.client.Siblings;
import io.ringhold.verify.available.AvailableOperation.Kind;
import io.ringhold.verify.available.AvailableOperation.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// The workload for an AVAILABLE keyspace: groups of four clients contend for a few keys, then move
/// on, so old keys settle. Every other group uses quorums of 1, and runs while quorums of 2 wait.
public final class AvailableWorkload {
  private static final int RIVALS = 4;

  /// The fewest clients: one group of four that uses quorums of 1, and one that uses quorums of 2.
  public static final int MIN = 2 * RIVALS;

  private static final int KEYS_AT_ONCE = 8;
  private static final int STEPS_PER_KEY = 60;
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(50);

  private record Known(List<Long> values, String context) {
    static final Known NOTHING = new Known(List.of(), "");
  }

  private final List<AvailableKeyspace> keyspaces;
  private final Consumer<AvailableOperation> history;
  private final AtomicLong ids = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  /// Spreads the clients over `keyspaces`, which are separate connections to the same keyspace.
  public AvailableWorkload(
      List<AvailableKeyspace> keyspaces, Consumer<AvailableOperation> history) {
    this.keyspaces = keyspaces;
    this.history = history;
  }

  public void start(int clients, long seed) {
    for (int client = 0; client < clients; client += RIVALS) {
      var steps = new AtomicLong();
      for (int rival = client; rival < Math.min(clients, client + RIVALS); rival++) {
        int number = rival;
        threads.add(
            Thread.startVirtualThread(
                () -> run(number, steps, new SplittableRandom(seed + number))));
      }
    }
  }

  private void run(int client, AtomicLong steps, SplittableRandom random) {
    AvailableKeyspace keyspace = keyspaces.get(client % keyspaces.size());
    Map<Long, Known> known = new HashMap<>();
    while (!stopped) {
      long first = steps.get() / STEPS_PER_KEY;
      known.keySet().removeIf(number -> number < first);
      long number = first + random.nextInt(KEYS_AT_ONCE);
      Known before = known.getOrDefault(number, Known.NOTHING);
      int choice = random.nextInt(10);
      Kind kind =
          choice < 5 ? Kind.GET : choice < 8 || before.context().isEmpty() ? Kind.PUT : Kind.DELETE;
      Optional<Known> after =
          step(
              keyspace,
              client,
              client / RIVALS + "/" + number,
              kind,
              before,
              1 + client / RIVALS % 2);
      if (after.isPresent()) {
        known.put(number, after.get());
        steps.incrementAndGet();
      } else {
        LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
      }
    }
  }

  private Optional<Known> step(
      AvailableKeyspace through, int client, String key, Kind kind, Known before, int quorum) {
    AvailableKeyspace keyspace = through.withQuorums(quorum, quorum);
    long id = ids.incrementAndGet();
    byte[] bytes = key.getBytes(UTF_8);
    long start = System.nanoTime();
    Known after = Known.NOTHING;
    Result result = Result.OK;
    try {
      Siblings answer =
          switch (kind) {
            case GET -> keyspace.get(bytes);
            case PUT -> keyspace.put(bytes, Long.toString(id).getBytes(UTF_8), before.context());
            case DELETE -> keyspace.delete(bytes, before.context());
          };
      after =
          new Known(
              answer.values().stream()
                  .map(value -> Long.valueOf(new String(value, UTF_8)))
                  .toList(),
              answer.context());
    } catch (KvException e) {
      result = e.kind() == KvException.Kind.INDETERMINATE ? Result.UNKNOWN : Result.FAIL;
    }
    List<Long> saw = kind == Kind.GET ? List.of() : before.values();
    history.accept(
        new AvailableOperation(
            id, client, key, kind, saw, quorum, start, System.nanoTime(), result, after.values()));
    return result == Result.OK ? Optional.of(after) : Optional.empty();
  }

  public void stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /// Reads a key with R = 3, adds the read to the history, and returns whether it succeeded.
  public boolean readAll(AvailableKeyspace keyspace, String key) {
    return step(keyspace, 0, key, Kind.GET, Known.NOTHING, SiblingChecker.N).isPresent();
  }
}
