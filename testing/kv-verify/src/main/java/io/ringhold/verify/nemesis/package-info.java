/// The injected faults: processes are killed and frozen, the power is cut, packets are dropped and
/// delayed, disks are wiped, and members are changed.
///
/// [io.ringhold.verify.nemesis.Nemesis] draws [io.ringhold.verify.nemesis.Fault]s by a seed, in
/// threads side by side (processes, network, members), and writes the begin and end of each into
/// the [io.ringhold.verify.nemesis.FaultLog]. Every fault is sequential code that injects, waits
/// and heals. Network faults are possible only in [io.ringhold.verify.nemesis.NetworkNamespaces],
/// for which one must be root; nothing outside of these is ever touched.
@NullMarked
package io.ringhold.verify.nemesis;

import org.jspecify.annotations.NullMarked;
