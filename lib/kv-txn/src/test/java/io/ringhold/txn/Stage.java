package io.ringhold.txn;

/// What all parts of one history share.
final class Stage {
  final World world;
  final Flaw flaw;
  final Tally tally;
  final Ledger ledger = new Ledger();
  final Weather weather;
  private boolean faultsStopped;

  Stage(World world, Weather weather, Flaw flaw, Tally tally) {
    this.world = world;
    this.weather = weather;
    this.flaw = flaw;
    this.tally = tally;
  }

  /// Whether a fault of this likelihood happens now.
  boolean strikes(int percent) {
    return !faultsStopped && percent > 0 && world.chance(percent);
  }

  void stopFaults() {
    faultsStopped = true;
  }

  int anySkew() {
    return world.between(-weather.skewMs(), weather.skewMs());
  }

  /// The right time.
  long clockMs() {
    return 1_000_000 + world.now();
  }

  void afterAPause(Runnable action) {
    world.after(world.between(2, 12), action);
  }
}
