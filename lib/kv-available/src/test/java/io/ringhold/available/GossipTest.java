package io.ringhold.available;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// 64 members on a network that loses 30 % of all messages. `-Dringhold.minutes=N` makes a long
/// run.
@Tag("slow")
class GossipTest {
  private static final long SEED = Long.getLong("ringhold.seed", System.nanoTime());
  private static final int TICKS_A_MINUTE = 60_000 / Gossip.TICK_MS;
  private static final int MINUTES = Integer.getInteger("ringhold.minutes", 10);
  private static final int DEATHS = MINUTES * (Boolean.getBoolean("ringhold.soak") ? 30 : 10);

  private record Letter(String to, Gossip.Message message) {}

  private final Random random = new Random(SEED);
  private final List<String> names = IntStream.range(0, 64).mapToObj(i -> "m" + i).toList();
  private final Map<String, Gossip> running = new LinkedHashMap<>();
  private final Deque<Letter> mail = new ArrayDeque<>();
  private double loss = 0.3;

  GossipTest() {
    System.out.println("GossipTest: -Dringhold.seed=" + SEED);
    names.forEach(this::start);
  }

  private void start(String name) {
    var gossip =
        new Gossip(name, random::nextInt, (to, message) -> mail.add(new Letter(to, message)));
    gossip.setMembers(names);
    running.put(name, gossip);
  }

  /// Messages take much less than a tick, and members tick one after the other.
  private void tick() {
    for (Gossip member : running.values()) {
      member.tick();
      while (mail.poll() instanceof Letter(var to, var message)) {
        if (running.get(to) instanceof Gossip receiver && random.nextDouble() >= loss) {
          receiver.receive(message);
        }
      }
    }
  }

  private long seenAs(Gossip.State state, String name) {
    return running.values().stream().filter(member -> member.state(name) == state).count();
  }

  /// For each member: how often somebody begins to suspect it, though it runs.
  private double falseSuspicionsAnHour(int minutes) {
    var suspected = new HashSet<String>();
    int count = 0;
    for (int tick = 0; tick < minutes * TICKS_A_MINUTE; tick++) {
      tick();
      for (String name : names) {
        if (seenAs(Gossip.State.ALIVE, name) == names.size()) {
          suspected.remove(name);
        } else if (suspected.add(name)) {
          count++;
        }
      }
    }
    return count * 60.0 / minutes / names.size();
  }

  @Test
  void falseSuspicionsAreRare() {
    double rate = falseSuspicionsAnHour(MINUTES);

    System.out.printf("GossipTest: %.3f false suspicions an hour and member%n", rate);
    // The expected rate is 0.035. A short run needs room for a few unlucky ones.
    assertThat(rate).isLessThanOrEqualTo(Math.max(0.1, 6.0 / MINUTES));
  }

  @Test
  void muchMoreLossMakesFalseSuspicions() {
    loss = 0.7;

    assertThat(falseSuspicionsAnHour(1)).isGreaterThan(6);
  }

  @Test
  void everybodyLearnsOfADeathWithinSixSecondsAndOfARestart() {
    var seconds = new ArrayList<Double>();
    for (int death = 0; death < DEATHS; death++) {
      String victim = names.get(random.nextInt(names.size()));
      running.remove(victim);
      int ticks = 0;
      // Late news of the victim's last refutation can make a member believe in it again.
      var knowingSince = new HashMap<String, Double>();
      while (knowingSince.size() < running.size()) {
        tick();
        assertThat(++ticks).isLessThan(2 * TICKS_A_MINUTE);
        double now = ticks * Gossip.TICK_MS / 1e3;
        running.forEach((name, member) -> {
          if (member.state(victim) == Gossip.State.DOWN) {
            knowingSince.putIfAbsent(name, now);
          } else {
            knowingSince.remove(name);
          }
        });
      }
      seconds.addAll(knowingSince.values());
      start(victim);
      for (ticks = 0; seenAs(Gossip.State.ALIVE, victim) < names.size(); tick()) {
        assertThat(++ticks).isLessThan(2 * TICKS_A_MINUTE);
      }
    }

    Collections.sort(seconds);
    double p99 = seconds.get(seconds.size() * 99 / 100);
    System.out.printf(
        "GossipTest: detection p50 %.2f s, p99 %.2f s%n", seconds.get(seconds.size() / 2), p99);
    assertThat(p99).isLessThanOrEqualTo(6);
  }
}
