/// Black-box checks of Ringhold: real server processes, workloads, and checks of the resulting
/// data.
///
/// [ProcessCluster] runs the servers, [CheckingWriters] load them and write into
/// [AcknowledgedWrites] what they were told, which then compares that with what is there.
/// [ReplicaComparison] compares the replicas with each other. Nothing here knows a class of the
/// server.
///
/// `kv verify` is built on the same servers: `workload` writes a `history`, `nemesis` injects
/// faults meanwhile, `check` finds violations, `report` formats the result, and `run` ties them
/// together.
@NullMarked
package io.ringhold.verify;

import org.jspecify.annotations.NullMarked;
