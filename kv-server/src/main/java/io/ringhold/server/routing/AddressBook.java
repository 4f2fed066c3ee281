package io.ringhold.server.routing;

import java.util.Optional;

/// Resolves node names and store ids to network addresses, as far as this node knows them.
public interface AddressBook {
  /// A node's addresses, and the ids by which it recognizes that a call is meant for it.
  ///
  /// @param address host:port of the gRPC services
  /// @param raftAddress host:port of Raft, and of the requests that are answered beside it
  /// @param clusterId is empty until the cluster is known, and so is `storeId`
  record Entry(String address, String raftAddress, String clusterId, String storeId) {}

  /// Returns the entry of the node that currently has this name.
  Optional<Entry> node(String name);

  /// Returns the entry of the node whose disk has this store id.
  Optional<Entry> store(String storeId);
}
