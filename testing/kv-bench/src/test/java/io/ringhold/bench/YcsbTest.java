package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.within;
import static site.ycsb.StringByteIterator.getByteIteratorMap;
import static site.ycsb.StringByteIterator.getStringMap;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Vector;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import site.ycsb.ByteIterator;

class YcsbTest {
  private static final Records RECORDS = new Records(50);
  private static final int OPERATIONS = 2000;

  private static final class MemoryStore implements ValueStore {
    final ConcurrentSkipListMap<String, byte[]> entries = new ConcurrentSkipListMap<>();
    final AtomicInteger updates = new AtomicInteger();
    int reads;
    int scans;

    @Override
    public void put(byte[] key, byte[] value) {
      if (entries.put(new String(key, UTF_8), value) != null) {
        updates.incrementAndGet();
      }
    }

    @Override
    public byte[] value(byte[] key) {
      reads++;
      byte[] value = entries.get(new String(key, UTF_8));
      if (value == null) {
        throw new IllegalStateException("lost");
      }
      return value;
    }

    @Override
    public List<byte[]> values(byte[] from, int limit) {
      scans++;
      return entries.tailMap(new String(from, UTF_8)).values().stream().limit(limit).toList();
    }

    @Override
    public void get(byte[] key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void scan(byte[] from, int entries) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private final MemoryStore store = new MemoryStore();
  private final YcsbBinding binding = new YcsbBinding(store);
  private final SplittableRandom random = new SplittableRandom();

  @Test
  void aRecordComesBackAsItWasWritten() {
    var fields = Map.of("name", "Ada", "empty", "");
    binding.insert("t", "k", getByteIteratorMap(fields));
    var found = new HashMap<String, ByteIterator>();
    binding.read("t", "k", null, found);
    assertThat(getStringMap(found)).isEqualTo(fields);
  }

  @Test
  @SuppressWarnings("JdkObsolete") // YCSB's interface has the Vector.
  void aScanReturnsTheChosenFieldsInKeyOrder() {
    for (String key : List.of("4", "3", "2", "1")) {
      binding.insert("t", key, getByteIteratorMap(Map.of("id", key, "other", "x")));
    }
    var found = new Vector<HashMap<String, ByteIterator>>();
    binding.scan("t", "2", 2, Set.of("id"), found);
    assertThat(found.stream().map(record -> getStringMap(record)))
        .containsExactly(Map.of("id", "2"), Map.of("id", "3"));
  }

  /// With a shared generator, D would read from one store what it had inserted into the other.
  @ParameterizedTest
  @CsvSource({
    "A, .5, .5, 0, 0",
    "B, .95, .05, 0, 0",
    "C, 1, 0, 0, 0",
    "D, .95, 0, .05, 0",
    "E, 0, 0, .05, .95",
    "F, 1, .5, 0, 0"
  })
  void storesThatTakeTurnsGetTheStandardMix(
      YcsbWorkload workload, double reads, double updates, double inserts, double scans)
      throws Exception {
    var other = new MemoryStore();
    Ycsb.fill(store, RECORDS.count());
    Ycsb.fill(other, RECORDS.count());
    int filled = store.entries.size();
    Ycsb ycsb = ycsb(workload, store, other);
    for (int i = 0; i < OPERATIONS; i++) {
      ycsb.request(store, RECORDS, random);
      ycsb.request(other, RECORDS, random);
    }
    assertShare(store.reads, reads);
    assertShare(store.updates.get(), updates);
    assertShare(store.entries.size() - filled, inserts);
    assertShare(store.scans, scans);
    assertThat(store.entries.values()).allMatch(value -> value.length == 1140);
    assertThat(store.entries.lastKey()).startsWith(YcsbWorkload.E.table + "/");
  }

  @ParameterizedTest
  @EnumSource
  void aLostRecordReachesTheLoopAsAFailure(YcsbWorkload workload) {
    Ycsb ycsb = ycsb(workload, store);
    assertThatIllegalStateException()
        .isThrownBy(() -> {
          for (int i = 0; i < OPERATIONS; i++) {
            store.entries.clear();
            ycsb.request(store, RECORDS, random);
          }
        })
        .withMessageContaining("lost");
  }

  private static Ycsb ycsb(YcsbWorkload workload, Store... stores) {
    var subjects = Stream.of(stores).map(one -> new Subject("memory", one, List.of())).toList();
    return new Ycsb(workload, new Rounds(subjects, RECORDS, 1, Duration.ZERO, Duration.ZERO));
  }

  /// YCSB takes no seed, so this allows seven standard deviations.
  private static void assertShare(double count, double share) {
    double deviation = Math.sqrt(OPERATIONS * share * (1 - share));
    assertThat(count).isCloseTo(OPERATIONS * share, within(7 * deviation));
  }
}
