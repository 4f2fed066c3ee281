package io.ringhold.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tracks which node addresses respond, and ranks them. An address that has failed is avoided until
/// it responds again, so that requests do not spend their time on finding that out.
final class NodeReachability {
  private static final Duration BETWEEN_PROBES = Duration.ofMillis(500);

  /// How promising an address is, the best first.
  private enum Rank {
    USABLE,
    UNTRIED,
    USABLE_BUT_AVOIDED,
    FAILED,
    FAILED_AND_AVOIDED,
    NEVER_REACHED
  }

  private final Set<String> endpoints;
  private final LongSupplier nanos;
  private final Map<String, Long> failedAt = new ConcurrentHashMap<>();
  private final Map<String, Long> heardAt = new ConcurrentHashMap<>();

  NodeReachability(List<String> endpoints, LongSupplier nanos) {
    this.endpoints = Set.copyOf(endpoints);
    this.nanos = nanos;
  }

  void answered(String address) {
    heardAt.put(address, nanos.getAsLong());
    failedAt.remove(address);
  }

  void failed(String address) {
    failedAt.put(address, nanos.getAsLong());
  }

  boolean hasFailed(String address) {
    return failedAt.containsKey(address);
  }

  boolean isUsable(String address) {
    return rank(address, null) == Rank.USABLE;
  }

  boolean isProbeDue(String address) {
    Long at = failedAt.get(address);
    return at == null ? !isUsable(address) : nanos.getAsLong() - at >= BETWEEN_PROBES.toNanos();
  }

  /// Whether the address's last response came after `sinceNanos`, and is younger than `ageMax`.
  boolean hasAnsweredSince(String address, long sinceNanos, Duration ageMax) {
    Long at = heardAt.get(address);
    return at != null && at - sinceNanos > 0 && nanos.getAsLong() - at < ageMax.toNanos();
  }

  /// Sorts addresses by how likely they are to respond, best first and stably. `avoid` is demoted.
  List<String> bestFirst(List<String> addresses, @Nullable String avoid) {
    // Other threads change the ranks, and a sort needs them to stand still.
    Map<String, Rank> ranks = new HashMap<>();
    addresses.forEach(address -> ranks.put(address, rank(address, avoid)));
    return addresses.stream()
        .sorted(Comparator.comparing(address -> requireNonNull(ranks.get(address))))
        .toList();
  }

  private Rank rank(String address, @Nullable String avoid) {
    if (!heardAt.containsKey(address) && !endpoints.contains(address)) {
      return hasFailed(address) ? Rank.NEVER_REACHED : Rank.UNTRIED;
    }
    if (hasFailed(address)) {
      return address.equals(avoid) ? Rank.FAILED_AND_AVOIDED : Rank.FAILED;
    }
    return address.equals(avoid) ? Rank.USABLE_BUT_AVOIDED : Rank.USABLE;
  }

  void retain(Set<String> addresses) {
    failedAt.keySet().retainAll(addresses);
    heardAt.keySet().retainAll(addresses);
  }
}
