package io.ringhold.verify.check;

import io.ringhold.client.Condition;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Clients of a [SimulatedStore], with the workloads of a real run. Each request takes place at one
/// moment between its start and its end, or, when its client has given up, perhaps much later or
/// never.
final class SimulatedClients {
  private static final int PAUSE_MAX = 40;
  private static final int DELAY_MAX = 100;
  private static final int USES_OF_A_KEY = 600;
  private static final int ACCOUNTS = 8;

  /// The session of all clients but those that repeat their requests.
  private static final int SHARED = -1;

  /// What one client after the other does.
  private static final List<String> WORKLOADS =
      List.of(
          "register",
          "set",
          "register",
          "bank",
          "register",
          "counter",
          "register",
          "retry",
          "register",
          "ttl",
          "register",
          "bank",
          "filler");

  private record Event(long at, Runnable what) {}

  private final Random random;
  private final SimulatedStore store;
  private final double unknownShare;
  private final int rowsPerPage;
  private final boolean oneRegister;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at));
  private final List<Operation> history = new ArrayList<>();
  private final Map<String, Integer> uses = new HashMap<>();
  private final Map<String, Long> lastSeen = new HashMap<>();
  private final Map<String, Receipt> lastReceipt = new HashMap<>();
  private final TreeSet<Long> unanswered = new TreeSet<>();
  private long words;
  private long requests;
  private int left;

  private SimulatedClients(
      Random random,
      int operations,
      double unknownShare,
      int rowsPerPage,
      boolean oneRegister,
      Predicate<Action> forgets) {
    this.random = random;
    this.left = operations;
    this.unknownShare = unknownShare;
    this.rowsPerPage = rowsPerPage;
    this.oneRegister = oneRegister;
    this.store = new SimulatedStore(random, oneRegister ? 1 : 6, forgets);
  }

  /// Of clients that put, delete and read one key, and write it under conditions.
  ///
  /// @param forgets which writes the store answers and does not carry out
  static List<Operation> ofOneRegister(
      Random random, int clients, int operations, double unknownShare, Predicate<Action> forgets) {
    return new SimulatedClients(random, operations, unknownShare, 1, true, forgets).run(clients);
  }

  /// Of all workloads on six shards.
  static List<Operation> ofAll(
      Random random, int clients, int operations, double unknownShare, int rowsPerPage) {
    return new SimulatedClients(random, operations, unknownShare, rowsPerPage, false, _ -> false)
        .run(clients);
  }

  private List<Operation> run(int clients) {
    for (int client = 0; client < clients; client++) {
      next(client, 0, null);
    }
    while (!events.isEmpty()) {
      events.remove().what().run();
    }
    return history;
  }

  private void at(long time, Runnable what) {
    events.add(new Event(time, what));
  }

  // ---- One request after the other.

  private void next(int client, long after, @Nullable Operation last) {
    if (left-- <= 0) {
      return;
    }
    long start = after + 1 + random.nextInt(PAUSE_MAX);
    at(
        start,
        () -> {
          Action action = choose(client, last);
          long id = ++requests;
          if (isRepeated(action)) {
            send(client, new SimulatedStore.Request(client, id, id, action), start);
          } else {
            unanswered.add(id);
            send(client, new SimulatedStore.Request(SHARED, id, unanswered.first(), action), start);
          }
        });
  }

  private static boolean isRepeated(Action action) {
    return action instanceof Action.Put put && put.key().startsWith("retry/");
  }

  private void send(int client, SimulatedStore.Request request, long start) {
    long taken = start + 1 + random.nextInt(DELAY_MAX);
    long end = taken + random.nextInt(DELAY_MAX);
    switch (request.action()) {
      case Action.Get get ->
          at(
              taken,
              () -> {
                Outcome outcome = store.get(get, start, taken);
                at(end, () -> end(client, request, start, end, outcome));
              });
      case Action.Scan scan -> {
        var pages = store.new Scan(scan, rowsPerPage);
        at(taken, () -> nextPage(client, request, pages, start, taken));
      }
      default -> {
        double dice = random.nextDouble();
        if (dice < unknownShare) {
          if (random.nextBoolean()) {
            long late = start + 1 + random.nextInt(DELAY_MAX * (random.nextBoolean() ? 5 : 100));
            at(
                late,
                () -> {
                  var _ = store.write(request, late);
                });
          }
          at(end, () -> end(client, request, start, end, new Outcome.Unknown("DEADLINE")));
        } else if (dice < 2 * unknownShare) {
          var refused = new Outcome.Failed("NOT_LEADER", Outcome.Failed.SAYS_NOTHING);
          at(end, () -> end(client, request, start, end, refused));
        } else {
          at(
              taken,
              () -> {
                Outcome outcome = store.write(request, taken);
                at(end, () -> end(client, request, start, end, outcome));
              });
        }
      }
    }
  }

  private void nextPage(
      int client, SimulatedStore.Request request, SimulatedStore.Scan pages, long start, long now) {
    boolean more = pages.next(now);
    long later = now + 1 + random.nextInt(DELAY_MAX);
    at(
        later,
        () -> {
          if (more) {
            nextPage(client, request, pages, start, later);
          } else {
            end(client, request, start, later, pages.outcome());
          }
        });
  }

  private void end(
      int client, SimulatedStore.Request request, long start, long end, Outcome outcome) {
    boolean repeats = isRepeated(request.action());
    var operation =
        new Operation(
            client,
            repeats ? client + "/" + request.id() : null,
            request.action(),
            TimeUnit.MILLISECONDS.toNanos(start),
            TimeUnit.MILLISECONDS.toNanos(end),
            outcome);
    history.add(operation);
    note(operation);
    if (repeats && random.nextBoolean()) {
      long again = end + 1 + random.nextInt(PAUSE_MAX);
      at(again, () -> send(client, request, again));
    } else {
      unanswered.remove(request.id());
      next(client, end, operation);
    }
  }

  private void note(Operation operation) {
    if (operation.outcome() instanceof Outcome.Ok ok && ok.receipt() != null) {
      switch (operation.action()) {
        case Action.Get(var key, var _) -> {
          lastReceipt.put(key, ok.receipt());
          lastSeen.put(key, ok.entries().isEmpty() ? 0 : ok.entries().getFirst().version());
        }
        case Action.Put put -> lastSeen.put(put.key(), ok.versions().getFirst());
        default -> {}
      }
    }
  }

  // ---- What clients do.

  private Action choose(int client, @Nullable Operation last) {
    String workload = oneRegister ? "register" : WORKLOADS.get(client % WORKLOADS.size());
    return switch (workload) {
      case "register" -> register(oneRegister ? "register/0" : key("register/", client));
      case "set" -> {
        String set = key("set/", client) + "/";
        yield random.nextInt(16) == 0
            ? new Action.Scan(set, random.nextBoolean())
            : new Action.Put(set + word(), word(), Condition.IF_ABSENT);
      }
      case "counter" -> counter(client, last);
      case "bank" -> bank(client, last);
      case "retry" ->
          random.nextInt(3) == 0
              ? new Action.Get(key("retry/", client))
              : new Action.Put(key("retry/", client), word(), Condition.NONE);
      case "ttl" -> shortLived(client, last);
      default ->
          random.nextInt(20) == 0
              ? new Action.Filler(1 + random.nextInt(1_000))
              : new Action.Get("register/0.0");
    };
  }

  private String word() {
    return Long.toString(++words, 36);
  }

  private String key(String prefix, int client) {
    String slot = prefix + client / WORKLOADS.size() % 8;
    return slot + "." + uses.merge(slot, 1, Integer::sum) / USES_OF_A_KEY;
  }

  private Action register(String key) {
    long seen = lastSeen.getOrDefault(key, 0L);
    Condition condition = seen == 0 ? Condition.IF_ABSENT : Condition.ifVersion(seen);
    int dice = random.nextInt(100);
    if (dice < 40) {
      return new Action.Get(key, oneRegister ? ReadLevel.LINEARIZABLE : level(key));
    }
    if (dice < 65) {
      return new Action.Put(key, word(), Condition.NONE);
    }
    return dice < 90 ? new Action.Put(key, word(), condition) : new Action.Delete(key, condition);
  }

  private ReadLevel level(String key) {
    Receipt receipt = lastReceipt.get(key);
    return switch (random.nextInt(8)) {
      case 0 -> ReadLevel.STALE;
      case 1 -> ReadLevel.bounded(Duration.ofMillis(random.nextInt(500)));
      case 2 -> receipt == null ? ReadLevel.LINEARIZABLE : ReadLevel.session(receipt);
      default -> ReadLevel.LINEARIZABLE;
    };
  }

  private Action counter(int client, @Nullable Operation last) {
    if (last == null
        || !(last.action() instanceof Action.Get(var key, var _))
        || !(last.outcome() instanceof Outcome.Ok ok)) {
      return new Action.Get(key("counter/", client));
    }
    if (ok.entries().isEmpty()) {
      return new Action.Put(key, "1 " + word(), Condition.IF_ABSENT);
    }
    Outcome.Found found = ok.entries().getFirst();
    return new Action.Put(
        key, number(found) + 1 + " " + word(), Condition.ifVersion(found.version()));
  }

  private static long number(Outcome.Found found) {
    return Long.parseLong(found.value().substring(0, found.value().indexOf(' ')));
  }

  private Action bank(int client, @Nullable Operation last) {
    if (last == null
        || !(last.action() instanceof Action.Scan(var bank, var _))
        || !(last.outcome() instanceof Outcome.Ok ok)
        || bank.equals("bank/")) {
      return random.nextInt(100) == 0
          ? new Action.Scan("bank/", random.nextBoolean())
          : new Action.Scan(key("bank/{", client) + "}/", random.nextBoolean());
    }
    if (ok.entries().isEmpty()) {
      return new Action.Batch(
          IntStream.range(0, ACCOUNTS)
              .mapToObj(i -> new Action.Put(bank + i, "100 " + word(), Condition.IF_ABSENT))
              .toList());
    }
    int from = random.nextInt(ACCOUNTS);
    int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
    return new Action.Batch(
        List.of(moved(ok.entries().get(from), -1), moved(ok.entries().get(to), 1)));
  }

  private Action.Put moved(Outcome.Found account, int by) {
    return new Action.Put(
        account.key(), number(account) + by + " " + word(), Condition.ifVersion(account.version()));
  }

  /// Puts a value once, reads it until it is gone and twice more, and perhaps puts another one.
  private Action shortLived(int client, @Nullable Operation last) {
    if (last != null && last.action() instanceof Action.Get(var key, var _)) {
      boolean gone = last.outcome() instanceof Outcome.Ok ok && ok.entries().isEmpty();
      if (!gone || random.nextInt(3) != 0) {
        return last.action();
      }
      if (random.nextBoolean()) {
        return shortLived(key);
      }
    } else if (last != null && last.action() instanceof Action.Put put) {
      return new Action.Get(put.key());
    }
    return shortLived("ttl/%d.%s".formatted(client, word()));
  }

  private Action shortLived(String key) {
    return new Action.Put(key, word(), Condition.IF_ABSENT, random.nextInt(1_000, 5_000));
  }
}
