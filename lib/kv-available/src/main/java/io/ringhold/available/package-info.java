/// Replication without a leader, for AVAILABLE keyspaces: no clock, randomness, threads or I/O.
///
/// For each keyspace and shard, every node has a [QuorumCoordinator], and the nodes of the
/// [ReplicaSet] have a [Replica]. A shell gives them [ReplicaTransport] and a [ReplicaStore], and
/// calls each from one thread at a time. ADR 22 says what else it must do.
@NullMarked
package io.ringhold.available;

import org.jspecify.annotations.NullMarked;
