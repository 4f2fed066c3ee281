package io.ringhold.available;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.IntUnaryOperator;

/// One node's part in the failure detector SWIM (Das, Gupta and Motivala, 2002).
///
/// At each tick it pings the next member. If that is silent, it asks others to ping it, too. If it
/// stays silent, it is suspected. The suspicion spreads with all messages, and the member can
/// refute it. Time is counted in ticks, so a node that was paused accuses nobody.
///
/// It is told who the members are, and never changes that.
public final class Gossip {
  public static final int TICK_MS = 250;

  /// The ticks until a silent member is suspected. At 30 % loss, two probes in a million fail.
  private static final int PROBE_TICKS = 7;

  private static final int RELAYS = 5;
  private static final int SUSPECT_TICKS = 6;
  private static final int TIMES_A_RUMOUR_IS_TOLD = 20;

  public enum State {
    ALIVE,
    SUSPECT,
    DOWN
  }

  /// @param incarnation only the member itself raises it, to refute a suspicion
  public record Rumour(String member, long incarnation, boolean suspected) {}

  /// A ping on its way from `prober` to `target`, or the acknowledgement on its way back. It goes
  /// through at most one other member.
  public record Message(
      String from, String prober, String target, boolean isAck, List<Rumour> rumours) {}

  private static final class Member {
    Rumour rumour;
    int timesToTell;
    long suspectedAt;

    Member(String name) {
      rumour = new Rumour(name, 0, false);
    }
  }

  private final String self;
  private final IntUnaryOperator randomBelow;
  private final BiConsumer<String, Message> send;
  private final Map<String, Member> others = new LinkedHashMap<>();
  private final List<String> unprobed = new ArrayList<>();

  /// The members whose probe is still unanswered, each with the tick at which the probe began.
  private final Map<String, Long> probes = new LinkedHashMap<>();

  private long incarnation;
  private long now;

  /// @param send takes the receiver and a message, which may be lost
  public Gossip(String self, IntUnaryOperator randomBelow, BiConsumer<String, Message> send) {
    this.self = self;
    this.randomBelow = randomBelow;
    this.send = send;
  }

  public void setMembers(Collection<String> members) {
    members.forEach(name -> others.computeIfAbsent(name, Member::new));
    others.keySet().removeIf(name -> name.equals(self) || !members.contains(name));
    unprobed.retainAll(others.keySet());
    probes.keySet().retainAll(others.keySet());
  }

  /// Returns what this node believes about a member. An unknown name counts as alive.
  public State state(String name) {
    if (!(others.get(name) instanceof Member member) || !member.rumour.suspected()) {
      return State.ALIVE;
    }
    return now - member.suspectedAt < SUSPECT_TICKS ? State.SUSPECT : State.DOWN;
  }

  public void tick() {
    now++;
    List.copyOf(probes.keySet()).forEach(this::probeAgain);
    if (unprobed.isEmpty()) {
      unprobed.addAll(others.keySet());
    }
    if (!unprobed.isEmpty()) {
      String next = takeAny(unprobed);
      if (state(next) == State.ALIVE) {
        probes.putIfAbsent(next, now);
      }
      tell(next, self, next, false);
    }
    // A suspect that is alive hears of it from everybody, and refutes it to everybody.
    in(State.SUSPECT).forEach(suspect -> tell(suspect, self, suspect, false));
  }

  private void probeAgain(String target) {
    if (now - probes.getOrDefault(target, now) >= PROBE_TICKS) {
      probes.remove(target);
      hear(
          new Rumour(
              target, Objects.requireNonNull(others.get(target)).rumour.incarnation(), true));
      return;
    }
    tell(target, self, target, false);
    List<String> relays = in(State.ALIVE);
    relays.remove(target);
    for (int i = 0; i < RELAYS && !relays.isEmpty(); i++) {
      tell(takeAny(relays), self, target, false);
    }
  }

  public void receive(Message message) {
    message.rumours().forEach(this::hear);
    String prober = message.prober();
    String target = message.target();
    if (!message.isAck()) {
      boolean isForMe = target.equals(self);
      tell(isForMe ? message.from() : target, prober, target, isForMe);
    } else if (prober.equals(self)) {
      probes.remove(target);
    } else {
      tell(prober, prober, target, true);
    }
  }

  private void hear(Rumour news) {
    if (news.member().equals(self)) {
      incarnation = Math.max(incarnation, news.incarnation() + (news.suspected() ? 1 : 0));
    } else if (others.get(news.member()) instanceof Member member && beats(news, member.rumour)) {
      member.rumour = news;
      member.timesToTell = TIMES_A_RUMOUR_IS_TOLD;
      member.suspectedAt = now;
      probes.remove(news.member());
    }
  }

  private static boolean beats(Rumour news, Rumour known) {
    return news.incarnation() == known.incarnation()
        ? news.suspected() && !known.suspected()
        : news.incarnation() > known.incarnation();
  }

  private void tell(String receiver, String prober, String target, boolean isAck) {
    if (!(others.get(receiver) instanceof Member addressed)) {
      return;
    }
    var rumours = new ArrayList<>(List.of(new Rumour(self, incarnation, false), addressed.rumour));
    for (Member member : others.values()) {
      if (member.timesToTell > 0) {
        member.timesToTell--;
        rumours.add(member.rumour);
      }
    }
    send.accept(receiver, new Message(self, prober, target, isAck, rumours));
  }

  private List<String> in(State state) {
    var names = new ArrayList<>(others.keySet());
    names.removeIf(name -> state(name) != state);
    return names;
  }

  private String takeAny(List<String> names) {
    return names.remove(randomBelow.applyAsInt(names.size()));
  }
}
