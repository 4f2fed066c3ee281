package io.ringhold.server.routing;

import java.util.Optional;

/// Resolves node names and store ids to network addresses, as far as this node knows them.
public interface AddressBook {
  /// Where a call goes, and whom it is meant for.
  ///
  /// @param address host:port of the gRPC services
  /// @param raftAddress host:port of Raft, and of the requests that are answered beside it
  /// @param clusterId empty before the cluster is known, like the disk's id
  record Entry(String address, String raftAddress, String clusterId, String storeId) {}

  /// The node that goes by a name now.
  Optional<Entry> node(String name);

  /// The node with a disk.
  Optional<Entry> store(String storeId);
}
