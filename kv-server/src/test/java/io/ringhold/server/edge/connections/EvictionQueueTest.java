package io.ringhold.server.edge.connections;

import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EvictionQueueTest {
  private record Connection(int id, String owner) {}

  private final Map<Connection, Long> usedAt = new HashMap<>();
  private final EvictionQueue<Connection> queue = new EvictionQueue<>(this::lastUse);
  private long now;
  private int inspections;

  private long lastUse(Connection connection) {
    inspections++;
    return usedAt.getOrDefault(connection, 0L);
  }

  private Connection open(int id, String owner) {
    var connection = new Connection(id, owner);
    usedAt.put(connection, ++now);
    queue.add(connection, owner);
    return connection;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 100})
  void itChoosesWhatAScanOfAllConnectionsWould(int owners) {
    var random = new Random(owners);
    List<Connection> open = new ArrayList<>();
    for (int id = 0; id < 2_000; id++) {
      open.add(open(id, "owner-" + random.nextInt(owners)));
      for (int uses = random.nextInt(20); uses > 0; uses--) {
        usedAt.put(open.get(random.nextInt(open.size())), ++now);
      }
      if (random.nextInt(4) == 0) {
        queue.remove(open.remove(random.nextInt(open.size())));
      }
      if (open.size() > 30) {
        Connection evicted = queue.next();
        assertThat(evicted).isEqualTo(scan(open));
        open.remove(evicted);
        queue.remove(evicted);
      }
    }
  }

  private Connection scan(List<Connection> open) {
    Map<String, Long> counts = open.stream().collect(groupingBy(Connection::owner, counting()));
    return Collections.min(
        open,
        comparingLong((Connection one) -> -counts.getOrDefault(one.owner(), 0L))
            .thenComparingLong(this::lastUse));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10_000})
  void aFloodInspectsEachConnectionAtMostTwice(int addresses) {
    for (int id = 0; id < 10_000; id++) {
      if (id >= 1_000) {
        queue.remove(queue.next());
      }
      open(id, "address-" + (id % addresses));
    }
    assertThat(inspections).isLessThanOrEqualTo(2 * 10_000);
  }

  @Test
  void aConnectionIsChosenAlthoughAllAreInConstantUse() {
    var busy = new EvictionQueue<String>(_ -> ++now);
    busy.add("a1", "a");
    busy.add("a2", "a");
    busy.add("b1", "b");
    assertThat(busy.next()).startsWith("a");
  }
}
