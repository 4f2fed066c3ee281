package io.ringhold.server.routing;

import java.util.Optional;

/// Whoever is looked for is at this address.
public record OneNode(String address, String raftAddress) implements AddressBook {
  public OneNode(String address) {
    this(address, address);
  }

  @Override
  public Optional<Entry> node(String name) {
    return Optional.of(new Entry(address, raftAddress, "", ""));
  }

  @Override
  public Optional<Entry> store(String storeId) {
    return node(storeId);
  }
}
