package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Locale;
import java.util.OptionalDouble;
import java.util.random.RandomGenerator;

/// The kinds of request that the cluster benchmark sends.
enum Workload implements Requests {
  PUT,
  GET,
  /// A scan of 100 entries from a random key.
  SCAN,
  /// Puts and gets in equal numbers.
  MIX,
  /// An increment of a counter, which needs a STRONG keyspace over gRPC. Java callers all share one
  /// counter, and Go callers take the data set's counters in turn.
  INCREMENT,
  /// Reads two accounts and writes both in a transaction, and retries after each conflict.
  TRANSFER;

  private static final int SCAN_ENTRIES = 100;
  private static final byte[] COUNTER = "counter".getBytes(UTF_8);

  @Override
  public void request(Store store, Records records, RandomGenerator random) {
    switch (this) {
      case PUT -> store.put(records.key(random.nextInt(records.count())), records.value(random));
      case GET -> store.get(records.key(random.nextInt(records.count())));
      case SCAN ->
          store.scan(records.key(random.nextInt(records.count() - SCAN_ENTRIES)), SCAN_ENTRIES);
      case INCREMENT -> store.increment(COUNTER);
      case TRANSFER -> Accounts.transfer(store, random);
      case MIX -> (random.nextBoolean() ? PUT : GET).request(store, records, random);
    }
  }

  @Override
  public OptionalDouble timesEtcd(int outstanding) {
    double goal =
        switch (this) {
          case PUT -> outstanding >= 64 ? 3.5 : outstanding >= 16 ? 2.2 : 1;
          case GET -> outstanding >= 64 ? 3 : outstanding >= 16 ? 2.2 : 1.3;
          case SCAN -> outstanding >= 64 ? 3 : 2.5;
          case MIX -> outstanding >= 64 ? 3 : outstanding >= 16 ? 2 : 1.1;
          case INCREMENT, TRANSFER -> 0;
        };
    return goal == 0 ? OptionalDouble.empty() : OptionalDouble.of(goal);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
