package io.ringhold.txn;

import java.util.List;

/// What one history has to bear. Shares are in percent.
///
/// @param lost of the messages; as many come twice, and as many very late
/// @param kills of the steps of coordinators and resolvers
/// @param upsets of the log entries are followed by a restart; as many by a split, and by a move
/// @param skewMs how wrong a clock can be
/// @param deadlineMs of a call
/// @param mortal of the values have a time to live
record Weather(
    int lost, int kills, int upsets, int skewMs, int deadlineMs, int mortal, TxnLimits limits) {
  private static final int PLENTY = 1_000_000;

  /// No fault, deadline or end of patience, so that nothing hides a deadlock.
  static final Weather CALM =
      new Weather(
          0, 0, 0, 0, PLENTY, 0, new TxnLimits(PLENTY, PLENTY, PLENTY, PLENTY, PLENTY, PLENTY));

  /// Values expire all the time, and lost messages hold up parts of transactions for as long.
  static final Weather FLEETING =
      new Weather(5, 0, 0, 0, 300, 100, new TxnLimits(150, PLENTY, PLENTY, PLENTY, PLENTY, PLENTY));

  static Weather any(World world) {
    return new Weather(
        world.any(List.of(0, 2, 5, 12)),
        world.any(List.of(0, 2, 6)),
        world.any(List.of(1, 1, 3)),
        world.any(List.of(0, 20, 200, 100_000)),
        world.any(List.of(25, 100, 300)),
        world.any(List.of(0, 0, 30, 80)),
        new TxnLimits(
            world.any(List.of(15, 60, 150)),
            world.any(List.of(40, 150, PLENTY, PLENTY, PLENTY)),
            PLENTY,
            world.any(List.of(7, PLENTY, PLENTY, PLENTY)),
            world.any(List.of(4, PLENTY, PLENTY, PLENTY)),
            world.any(List.of(250, PLENTY, PLENTY))));
  }
}
