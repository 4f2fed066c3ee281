package io.ringhold.available;

import java.util.Optional;

/// Of N replicas, a read waits for R and a write for W. A request may have other R and W than its
/// keyspace.
public record Quorums(int n, int r, int w) {
  public Quorums {
    if (problem(n, r, w).orElse(null) instanceof String problem) {
      throw new IllegalArgumentException(problem);
    }
  }

  /// Returns an error message if R or W is not between 1 and N, and otherwise empty.
  public static Optional<String> problem(int n, int r, int w) {
    return r < 1 || r > n || w < 1 || w > n
        ? Optional.of(
            "R = %d and W = %d do not fit N = %d: choose both from 1 to N".formatted(r, w, n))
        : Optional.empty();
  }

  /// Whether R + W > N, so reads see all acknowledged writes. A key is then a regular register, not
  /// a linearizable one: a write still under way may be seen by one read and not by the next.
  public boolean overlap() {
    return r + w > n;
  }
}
