/// Runs the command of `kv lock`, so that none of its processes outlives the lock.
///
/// ```
/// kv (Keeper) ── socket ── keeper (KeeperProcess) ── the command ── all that it starts
/// ```
///
/// The keeper is a process of its own, because somebody has to end the command when `kv` is killed
/// or paused. It needs nothing but this package and the JDK, so it starts quickly.
@NullMarked
package io.ringhold.cli.lock;

import org.jspecify.annotations.NullMarked;
