package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// How an AVAILABLE keyspace resolves concurrent writes to a key. It is chosen once.
public enum ConflictPolicy {
  /// All concurrent values are kept, until a write replaces those that its client had read.
  SIBLINGS("put or delete"),
  /// The write with the latest timestamp wins, even from a wrong clock. Contexts are ignored.
  LAST_WRITE_WINS_MAY_LOSE_DATA("put or delete"),
  /// The key is a counter, whose increments add up. There is no delete: a concurrent increment
  /// would bring back the whole sum of its replica.
  COUNTER("increment; to reset a counter, subtract what you have read"),
  /// The key is a set, in which a remove takes away only the adds that its client had read.
  ADD_WINS_SET("add, remove or delete");

  private static final Comparator<Sibling> BY_TIME =
      Comparator.comparingLong(Sibling::timeMs).thenComparing(Sibling::dot);

  private final String operations;

  ConflictPolicy(String operations) {
    this.operations = operations;
  }

  /// What a client is shown: the concurrent values, the sorted elements of a set, or the count in
  /// decimal digits. Empty if the key does not exist.
  public List<Bytes> values(Siblings siblings) {
    return switch (this) {
      case SIBLINGS, LAST_WRITE_WINS_MAY_LOSE_DATA -> siblings.values();
      case ADD_WINS_SET -> siblings.values().stream().sorted().toList();
      case COUNTER ->
          siblings.all().isEmpty()
              ? List.of()
              : List.of(Bytes.utf8(Long.toString(siblings.count())));
    };
  }

  Optional<Refusal> refusal(Change change) {
    boolean fits =
        switch (change) {
          case Change.Put _ -> this == SIBLINGS || this == LAST_WRITE_WINS_MAY_LOSE_DATA;
          case Change.Delete _ -> this != COUNTER;
          case Change.Increment _ -> this == COUNTER;
          case Change.Add _, Change.Remove _ -> this == ADD_WINS_SET;
          case Change.Restore _ -> this == SIBLINGS || this == ADD_WINS_SET;
        };
    return fits
        ? Optional.empty()
        : Optional.of(
            new Refusal(
                Refusal.Kind.UNSUPPORTED,
                "the keyspace has the policy " + this,
                "use " + operations));
  }

  /// Returns a key's versions after the write with the id `dot`. `before` must include all earlier
  /// writes of the replica that issued the id.
  Siblings apply(Siblings before, Change change, Dot dot, long nowMs) {
    // Tombstones are not collected while a replica is away, and must not fill the key meanwhile.
    var replaced = replacedBy(change, dot).or(before::isSpent);
    var next = new ArrayList<>(before.without(replaced).all());
    next.add(sibling(before, change, dot, nowMs));
    next.sort(Siblings.BY_DOT);
    // The context of a set also covers elements that stay, and that may not have arrived here.
    var vector = this == SIBLINGS ? before.vector().join(change.context()) : before.vector();
    return resolve(new Siblings(vector.with(dot), next));
  }

  Siblings merge(Siblings one, Siblings other) {
    return resolve(one.merge(other));
  }

  private Predicate<Sibling> replacedBy(Change change, Dot dot) {
    return switch (this) {
      case SIBLINGS -> old -> change.context().covers(old.dot());
      case LAST_WRITE_WINS_MAY_LOSE_DATA -> _ -> true;
      case COUNTER -> old -> old.dot().actor().equals(dot.actor());
      case ADD_WINS_SET ->
          old ->
              change instanceof Change.Add(var element)
                  && old instanceof Sibling.Value value
                  && value.bytes().equals(element);
    };
  }

  private Sibling sibling(Siblings before, Change change, Dot dot, long nowMs) {
    // Later than what it replaces, or two replicas could each drop the other's winner.
    long time = before.all().stream().mapToLong(old -> old.timeMs() + 1).reduce(nowMs, Math::max);
    var observed = this == ADD_WINS_SET ? change.context() : VersionVector.EMPTY;
    return switch (change) {
      case Change.Put(var value, _) -> new Sibling.Value(dot, time, value);
      case Change.Add(var element) -> new Sibling.Value(dot, time, element);
      case Change.Restore(var value) -> new Sibling.Value(dot, time, value);
      case Change.Delete _ -> new Sibling.Tombstone(dot, time, null, observed);
      case Change.Remove(var element, _) -> new Sibling.Tombstone(dot, time, element, observed);
      case Change.Increment(long by) -> {
        long sum = before.without(old -> !old.dot().actor().equals(dot.actor())).count() + by;
        yield new Sibling.Value(
            dot, time, Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(sum).array()));
      }
    };
  }

  private Siblings resolve(Siblings siblings) {
    var all = siblings.all();
    return switch (this) {
      case SIBLINGS, COUNTER -> siblings;
      case LAST_WRITE_WINS_MAY_LOSE_DATA ->
          new Siblings(siblings.vector(), all.stream().max(BY_TIME).stream().toList());
      case ADD_WINS_SET -> {
        var tombstones = all.stream().filter(Sibling.Tombstone.class::isInstance).toList();
        yield siblings.without(
            one -> one instanceof Sibling.Value value && isRemoved(value, tombstones));
      }
    };
  }

  private static boolean isRemoved(Sibling.Value value, List<Sibling> tombstones) {
    return tombstones.stream()
        .anyMatch(one -> one instanceof Sibling.Tombstone tombstone && tombstone.removes(value));
  }
}
