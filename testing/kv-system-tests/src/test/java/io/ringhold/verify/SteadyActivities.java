package io.ringhold.verify;

import static io.ringhold.client.WriteOption.ttl;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Changes;
import io.ringhold.client.Codec;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.Prefix;
import io.ringhold.client.Ringhold;
import io.ringhold.client.Store;
import io.ringhold.client.Stored;
import io.ringhold.ring.Sharding;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/// The steps of applications whose live data keeps its size. Each checks the answers that it gets.
/// A lane has keys of its own, except for the accounts, so it knows what they must hold.
record SteadyActivities(Ringhold ringhold, KvClientOptions options, int shards) {
  private static final int KEYS = 250;
  private static final int VALUE_BYTES = 4096;
  private static final int JOBS = 100;
  private static final int ACCOUNTS = 20;
  private static final Duration TTL = Duration.ofSeconds(30);

  /// A shard's time is close to ours, but not the same.
  private static final Duration CLOCK_MARGIN = Duration.ofSeconds(2);

  LongConsumer overwrite(int lane) {
    Store<byte[]> values = keys(ringhold, "value", lane).bytes();
    return turn -> {
      String key = Long.toString(turn % KEYS);
      assertThat(values.get(key).orElse(null))
          .isEqualTo(turn < KEYS ? null : value(lane, turn - KEYS));
      values.put(key, value(lane, turn));
    };
  }

  /// Random bytes, so that compression does not shrink the tables.
  private static byte[] value(int lane, long turn) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(turn << 8 | lane).nextBytes(value);
    return value;
  }

  LongConsumer expire(int lane) {
    record Expiry(String key, Instant latest) {}
    Store<Long> sessions = keys(ringhold, "session", lane).as(Codec.LONGS);
    var expiries = new ArrayDeque<Expiry>();
    return turn -> {
      String key = Long.toString(turn);
      Instant earliest = Instant.now().plus(TTL).minus(CLOCK_MARGIN);
      sessions.put(key, turn, ttl(TTL));
      expiries.add(new Expiry(key, Instant.now().plus(TTL).plus(CLOCK_MARGIN)));
      var found = sessions.get(key);
      if (Instant.now().isBefore(earliest)) {
        assertThat(found).as("a key before its expiry").contains(turn);
      }
      while (expiries.peek() instanceof Expiry oldest && oldest.latest.isBefore(Instant.now())) {
        assertThat(sessions.get(expiries.remove().key)).as("a key after its expiry").isEmpty();
      }
    };
  }

  /// The scan begins before the deleted jobs, so it slows down if their tombstones stay.
  LongConsumer queue(int lane) {
    Store<Long> jobs = keys(ringhold, "job", lane).as(Codec.LONGS);
    return turn -> {
      jobs.put("%012d".formatted(turn), turn);
      if (turn >= JOBS) {
        Stored<Long> oldest = jobs.scan().iterator().next();
        assertThat(oldest.value()).as("the oldest job").isEqualTo(turn - JOBS);
        assertThat(jobs.delete(oldest.key())).as("the job existed").isTrue();
      }
    };
  }

  LongConsumer transfer(int lane) {
    Store<Long> accounts = keys(ringhold, "account", 0).as(Codec.LONGS);
    var random = new Random(lane);
    return turn -> {
      List<String> pair =
          random.ints(0, ACCOUNTS).distinct().limit(2).mapToObj(Integer::toString).toList();
      ringhold.transact(tx -> {
        tx.put(accounts, pair.getFirst(), tx.get(accounts, pair.getFirst()).orElse(0L) - turn);
        tx.put(accounts, pair.getLast(), tx.get(accounts, pair.getLast()).orElse(0L) + turn);
        return turn;
      });
      if (turn % 20 == 0) {
        assertThat(accounts.snapshot("").stream().mapToLong(Stored::value).sum())
            .as("the sum of all accounts")
            .isZero();
      }
    };
  }

  /// The watch lasts as long as the connection.
  LongConsumer watch(int lane) {
    Store<Long> news = keys(ringhold, "news", lane).as(Codec.LONGS);
    Changes<Long> changes = news.watch();
    return turn -> {
      news.put(Long.toString(turn % 16), turn);
      assertThat(changes.next().value()).as("the next change").contains(turn);
    };
  }

  /// Each visitor leaves a session in every shard. Some also watch and lock a key that nobody has
  /// used before, and go without closing the watch.
  LongConsumer visit(int lane) {
    List<String> tags = IntStream.range(0, shards).mapToObj(this::tagIn).toList();
    return turn -> {
      try (var visitor = Ringhold.connect(options)) {
        Store<Long> visits = keys(visitor, "visit", lane).as(Codec.LONGS);
        tags.forEach(tag -> assertThat(visits.increment(tag, 1)).as("visits").isEqualTo(turn + 1));
        if (turn % 8 == 0) {
          Store<String> locks = keys(visitor, "lock", lane).strings();
          String name = "{" + turn + "}";
          Changes<String> changes = locks.watch(name);
          locks.lock(name, "mine", TTL).close();
          assertThat(changes.next().value()).as("the holder of the lock").contains("mine");
        }
      }
    };
  }

  private String tagIn(int shard) {
    return IntStream.iterate(0, n -> n + 1)
        .mapToObj(n -> "{" + n + "}")
        .filter(tag -> Sharding.equal(shards).shardOf(tag.getBytes(UTF_8)) == shard)
        .findFirst()
        .orElseThrow();
  }

  private static Prefix keys(Ringhold connection, String kind, int lane) {
    return connection.keyspace("default").prefix(kind + "/" + lane + "/");
  }
}
