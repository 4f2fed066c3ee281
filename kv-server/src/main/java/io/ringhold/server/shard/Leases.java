package io.ringhold.server.shard;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The leases of a shard, and the keys that are attached to them (ADR 20).
///
/// A lease is an ordinary key, and its token is the version of that key. It ends when the key is
/// written or deleted. The shard deletes it when its time is over.
public final class Leases {
  /// The limit on the encoded size of a shard's leases, because each flush writes them all.
  public static final int BYTES_MAX = 1 << 20;

  private static final int BYTES_PER_KEY = 3 * Long.BYTES + 2 * Integer.BYTES;

  /// @param endsAtMs when the lease ends in the shard's time, minus [#shiftMs]
  private record Lease(
      Bytes key, long token, long ttlMs, long endsAtMs, NavigableSet<Bytes> attached) {}

  /// Describes a held lease for status output.
  public record Held(Bytes key, long token, long ttlMs, int attachedKeys) {}

  private final Map<Bytes, Lease> byKey = new ConcurrentHashMap<>();
  private final NavigableSet<Lease> byEnd =
      new TreeSet<>(Comparator.comparingLong(Lease::endsAtMs).thenComparing(Lease::key));

  /// Maps each attached key to the key of its lease.
  private final Map<Bytes, Bytes> owners = new HashMap<>();

  private int bytes;

  /// An offset that is added to the end of every lease, so that [#shift] need not update each one.
  private long shiftMs;

  private volatile long nextEndMs = Long.MAX_VALUE;

  /// Returns when the next lease ends, or [Long#MAX_VALUE] if there is none. It is thread-safe.
  long nextEndMs() {
    return nextEndMs;
  }

  int count() {
    return byKey.size();
  }

  /// Moves every lease's end by `ms`, the amount by which the shard's time has gained on real time.
  void shift(long ms) {
    shiftMs += ms;
    noteNextEnd();
  }

  private void noteNextEnd() {
    nextEndMs = byEnd.isEmpty() ? Long.MAX_VALUE : byEnd.first().endsAtMs() + shiftMs;
  }

  boolean isHeld(Bytes key, long token) {
    return byKey.get(key) instanceof Lease lease && lease.token() == token;
  }

  /// Whether the delete releases a lease, by naming its key and its token. It is thread-safe.
  boolean isReleasedBy(Operation.Delete delete) {
    return switch (delete.condition()) {
      case Condition.IfVersion(var token) -> isHeld(delete.key(), token);
      case Condition.IfHeld(var lease, var token, var _, var also) ->
          lease.equals(delete.key()) && isHeld(lease, token) && also.holds(token);
      case Condition.None _, Condition.IfAbsent _, Condition.Acquire _ -> false;
    };
  }

  boolean contains(Bytes key) {
    return byKey.containsKey(key) || owners.containsKey(key);
  }

  List<Held> held() {
    return byEnd.stream()
        .map(lease -> new Held(lease.key(), lease.token(), lease.ttlMs(), lease.attached().size()))
        .toList();
  }

  List<Bytes> keys() {
    return Stream.concat(byKey.keySet().stream(), owners.keySet().stream()).toList();
  }

  Set<Bytes> keysIn(KeyRange range) {
    return keys().stream()
        .filter(key -> KeyFilter.contains(range, key))
        .collect(Collectors.toSet());
  }

  boolean haveRoomFor(List<Operation> operations) {
    long needed = bytes;
    for (Operation operation : operations) {
      if ((operation.condition() instanceof Condition.Acquire || attachesTo(operation) != null)
          && !contains(operation.key())) {
        needed += size(operation.key());
      }
    }
    return needed <= BYTES_MAX;
  }

  /// Whether the operation would end a lease, or detach a key from its lease.
  boolean isFreedBy(Operation operation) {
    return byKey.containsKey(operation.key())
        || (owners.containsKey(operation.key()) && attachesTo(operation) == null);
  }

  private static @Nullable Bytes attachesTo(Operation operation) {
    return !(operation instanceof Operation.Delete)
            && operation.condition() instanceof Condition.IfHeld fence
            && fence.attach()
        ? fence.lease()
        : null;
  }

  /// Begins or ends leases and attaches or detaches keys, for a write whose conditions hold. For
  /// each lease that it ends, it adds the deletes of the attached keys to `batch`.
  void apply(List<Operation> operations, WriteBatch batch, long firstVersion, long nowMs) {
    if (!byKey.isEmpty()) {
      for (Operation operation : operations) {
        detach(operation.key());
        if (attachesTo(operation) instanceof Bytes lease) {
          attach(operation.key(), lease);
        }
      }
      operations.forEach(operation -> end(operation.key()).forEach(batch::delete));
    }
    if (operations.size() == 1
        && operations.getFirst().condition() instanceof Condition.Acquire(var ttlMs)) {
      begin(operations.getFirst().key(), firstVersion, ttlMs, new TreeSet<>(), nowMs);
    }
  }

  /// Updates the leases when a transaction writes a key: it detaches the key, or ends its lease.
  void free(Bytes key) {
    detach(key);
    var _ = end(key);
  }

  void renew(Bytes key, long nowMs) {
    Lease lease = requireNonNull(byKey.get(key));
    remove(lease);
    begin(key, lease.token(), lease.ttlMs(), lease.attached(), nowMs);
  }

  private void begin(Bytes key, long token, long ttlMs, NavigableSet<Bytes> attached, long nowMs) {
    add(new Lease(key, token, ttlMs, nowMs + ttlMs - shiftMs, attached));
  }

  /// Ends the leases whose time is over, and returns the deletes of their own and attached keys.
  ///
  /// @param hasIntent whether a transaction has locked a key. A lease with such a key stays for now
  WriteBatch expire(long nowMs, Predicate<Bytes> hasIntent) {
    WriteBatch deletes = new WriteBatch();
    for (Lease lease : byEnd.stream().takeWhile(one -> isDue(one, nowMs)).toList()) {
      if (!hasIntent.test(lease.key()) && lease.attached().stream().noneMatch(hasIntent)) {
        deletes.delete(lease.key());
        end(lease.key()).forEach(deletes::delete);
      }
    }
    return deletes;
  }

  /// Whether the key is a lease whose time is over, or is attached to one.
  boolean isDue(Bytes key, long nowMs) {
    return byKey.get(owners.getOrDefault(key, key)) instanceof Lease lease && isDue(lease, nowMs);
  }

  private boolean isDue(Lease lease, long nowMs) {
    return lease.endsAtMs() + shiftMs <= nowMs;
  }

  boolean isLease(Bytes key) {
    return byKey.containsKey(key);
  }

  Set<Bytes> attachedTo(Bytes key) {
    return byKey.get(key) instanceof Lease lease ? lease.attached() : Set.of();
  }

  /// Forgets the leases outside the arc, which belong to the other shard after a split.
  void retain(Arc arc) {
    for (Bytes key : List.copyOf(byKey.keySet())) {
      if (!StorageKeys.isIn(arc, key)) {
        var _ = end(key);
      }
    }
  }

  private List<Bytes> end(Bytes key) {
    Lease lease = byKey.get(key);
    if (lease == null) {
      return List.of();
    }
    List<Bytes> attached = List.copyOf(lease.attached());
    attached.forEach(this::detach);
    remove(lease);
    return attached;
  }

  private void add(Lease lease) {
    byKey.put(lease.key(), lease);
    byEnd.add(lease);
    bytes += size(lease.key());
    noteNextEnd();
  }

  private void remove(Lease lease) {
    byKey.remove(lease.key());
    byEnd.remove(lease);
    bytes -= size(lease.key());
    noteNextEnd();
  }

  private void attach(Bytes key, Bytes lease) {
    owners.put(key, lease);
    requireNonNull(byKey.get(lease)).attached().add(key);
    bytes += size(key);
  }

  private void detach(Bytes key) {
    if (owners.remove(key) instanceof Bytes lease) {
      requireNonNull(byKey.get(lease)).attached().remove(key);
      bytes -= size(key);
    }
  }

  private static int size(Bytes key) {
    return BYTES_PER_KEY + key.length();
  }

  boolean isEmpty() {
    return byKey.isEmpty();
  }

  int encodedBytesMax() {
    return Integer.BYTES + bytes;
  }

  void encode(ByteBuffer out) {
    out.putInt(byEnd.size());
    for (Lease lease : byEnd) {
      LogEntryCodec.putBytes(lease.key(), out);
      out.putLong(lease.token())
          .putLong(lease.ttlMs())
          .putLong(lease.endsAtMs() + shiftMs)
          .putInt(lease.attached().size());
      lease.attached().forEach(key -> LogEntryCodec.putBytes(key, out));
    }
  }

  static Leases decode(ByteBuffer in) {
    Leases leases = new Leases();
    for (int left = in.getInt(); left > 0; left--) {
      Bytes key = LogEntryCodec.getBytes(in);
      leases.add(new Lease(key, in.getLong(), in.getLong(), in.getLong(), new TreeSet<>()));
      for (int attached = in.getInt(); attached > 0; attached--) {
        leases.attach(LogEntryCodec.getBytes(in), key);
      }
    }
    return leases;
  }
}
