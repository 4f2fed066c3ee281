package io.ringhold.client;

import com.google.protobuf.ByteString;

/// A key in its keyspace. Both names of the default keyspace give the same place.
record Place(String keyspace, ByteString key) {
  Place {
    keyspace = keyspace.isEmpty() ? "default" : keyspace;
  }
}
