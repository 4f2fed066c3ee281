package io.ringhold.verify.txn;

import io.ringhold.verify.txn.TxnRecord.Kind;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// A workload that reads a few lists and appends to some, for [ListAppendChecker]. Thread-safe.
final class ListAppendWorkload {
  static final String PREFIX = "list/";

  /// The number of lists in use without extra clients. It is small, so that transactions conflict.
  private static final int LISTS_IN_USE = 12;

  private static final int KEYS_MAX = 4;

  /// The length at which a new key replaces a list, so that the history grows only linearly.
  private static final int ELEMENTS_MAX = 24;

  private static final int STEPS_PER_PLAIN = 4;

  private final AtomicIntegerArray generations;
  private final AtomicLong elements = new AtomicLong();

  /// Creates the workload with 12 lists, plus 8 for each extra client, to limit the conflicts.
  ListAppendWorkload(int extraClients) {
    generations = new AtomicIntegerArray(LISTS_IN_USE + 2 * KEYS_MAX * extraClients);
  }

  TxnRecord step(TxnWorkloadClient client) {
    return client.random.nextInt(STEPS_PER_PLAIN) == 0
        ? client.step(Kind.PLAIN, draft -> plain(client, draft))
        : client.step(Kind.LISTS, draft -> transaction(client, draft));
  }

  private void plain(TxnWorkloadClient client, TxnRecordBuilder draft) {
    Random random = client.random;
    get(client, draft, random.nextInt(generations.length()), random.nextInt(2));
    client.put(draft);
  }

  private void transaction(TxnWorkloadClient client, TxnRecordBuilder draft) {
    Random random = client.random;
    int keys = random.nextInt(2, KEYS_MAX + 1);
    for (int place : random.ints(0, generations.length()).distinct().limit(keys).toArray()) {
      switch (random.nextInt(4)) {
        case 0 -> draft.asks.add(key(place, generations.get(place)));
        case 1 -> get(client, draft, place, 0);
        default -> get(client, draft, place, random.nextInt(1, 3));
      }
    }
    client.commit(draft);
  }

  private void get(TxnWorkloadClient client, TxnRecordBuilder draft, int place, int appends) {
    int generation = generations.get(place);
    String key = key(place, generation);
    List<Long> list = client.get(draft, key);
    if (list.size() >= ELEMENTS_MAX) {
      var _ = generations.compareAndSet(place, generation, generation + 1);
    }
    if (appends > 0) {
      List<Long> more = Stream.generate(elements::incrementAndGet).limit(appends).toList();
      draft.writes.put(key, more);
      draft.puts.put(key, Stream.concat(list.stream(), more.stream()).toList());
    }
  }

  private static String key(int place, int generation) {
    return PREFIX + place + "." + generation;
  }
}
