package io.ringhold.client;

import com.google.protobuf.ByteString;

/// A key together with its keyspace. The empty keyspace name is normalized to `default`.
record QualifiedKey(String keyspace, ByteString key) {
  QualifiedKey {
    keyspace = keyspace.isEmpty() ? "default" : keyspace;
  }
}
