package io.ringhold.server.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/// The recent read and write rates of one replica or of a whole shard, minute by minute.
///
/// @param minutes the last whole minutes, newest first; fewer than [#MINUTES] for a new replica
/// @param border a hash with about half of the requests on each side; empty if there is none
public record RequestRates(List<Minute> minutes, OptionalLong border) {
  /// How many minutes of request rates are kept, and needed before load affects a shard. A split
  /// needs a high load in all of them; a rebalance chooses moves by their median.
  public static final int MINUTES = 10;

  /// The reads and writes per second during one minute.
  public record Minute(long reads, long writes) {
    long requests() {
      return reads + writes;
    }

    Minute plus(Minute more) {
      return new Minute(reads + more.reads, writes + more.writes);
    }
  }

  /// Adds up all replicas' rates for each minute, so that a leader change does not hide the load.
  static RequestRates of(List<RequestRates> replicas) {
    int known = replicas.stream().mapToInt(one -> one.minutes.size()).min().orElse(0);
    return new RequestRates(
        IntStream.range(0, known)
            .mapToObj(at ->
                replicas.stream()
                    .map(one -> one.minutes.get(at))
                    .reduce(new Minute(0, 0), Minute::plus))
            .toList(),
        replicas.stream()
            .max(Comparator.comparingLong(RequestRates::total))
            .map(RequestRates::border)
            .orElse(OptionalLong.empty()));
  }

  /// Returns the requests per second in the last minute.
  public long latest() {
    return minutes.isEmpty() ? 0 : minutes.getFirst().requests();
  }

  long median(ToLongFunction<Minute> of) {
    return minutes.stream()
        .mapToLong(of)
        .sorted()
        .skip((minutes.size() - 1) / 2)
        .findFirst()
        .orElse(0);
  }

  private long total() {
    return minutes.stream().mapToLong(Minute::requests).sum();
  }
}
