package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.TxnRequest;
import java.time.Duration;

/// Collects the checks, reads and writes for [KvClient#txn]: up to 1,000 of each, on any keys of
/// STRONG keyspaces. It may read a key once, and write it once. It is not thread-safe.
///
/// ```java
/// client.txn(new Txn().ifVersion("default", from, 7).delete("default", from).put("old", to, value));
/// ```
public final class Txn {
  private final TxnRequest.Builder request = TxnRequest.newBuilder();

  /// Checks that the key exists in exactly this version.
  public Txn ifVersion(String keyspace, byte[] key, long version) {
    request.addChecks(check(keyspace, key).setIfVersion(version));
    return this;
  }

  /// Checks that the key does not exist.
  public Txn ifAbsent(String keyspace, byte[] key) {
    request.addChecks(check(keyspace, key).setIfAbsent(true));
    return this;
  }

  /// Checks that the key exists with exactly this value.
  public Txn ifValue(String keyspace, byte[] key, byte[] value) {
    request.addChecks(check(keyspace, key).setIfValue(ByteString.copyFrom(value)));
    return this;
  }

  /// Checks that the key is a lease that is still held under this [fencing token][Fence#token].
  public Txn ifHeld(String keyspace, byte[] key, long token) {
    request.addChecks(check(keyspace, key).setIfHeld(token));
    return this;
  }

  /// Checks that exactly `count` keys exist from `from` (inclusive) to `to` (exclusive). All such
  /// ranges of a transaction must lie within the same `{tag}`.
  public Txn ifCount(String keyspace, byte[] from, byte[] to, int count) {
    request.addChecks(check(keyspace, from).setEnd(ByteString.copyFrom(to)).setIfCount(count));
    return this;
  }

  /// Reads the key as it is before the writes.
  public Txn get(String keyspace, byte[] key) {
    request.addReads(
        TxnRequest.Read.newBuilder().setKeyspace(keyspace).setKey(ByteString.copyFrom(key)));
    return this;
  }

  /// Writes a value that never expires.
  public Txn put(String keyspace, byte[] key, byte[] value) {
    return put(keyspace, key, value, Duration.ZERO);
  }

  /// @param ttl the time to live, rounded up to whole milliseconds; zero = no expiry
  public Txn put(String keyspace, byte[] key, byte[] value, Duration ttl) {
    return add(
        write(keyspace, key).setPut(ByteString.copyFrom(value)).setTtlMs(ProtoMapper.ttlMs(ttl)));
  }

  public Txn delete(String keyspace, byte[] key) {
    return add(write(keyspace, key).setDelete(true));
  }

  /// Adds `by` to a value that is a decimal integer. A missing key counts as 0.
  ///
  /// @param ttlIfNew the time to live if this creates the key; zero = no expiry
  public Txn increment(String keyspace, byte[] key, long by, Duration ttlIfNew) {
    return add(write(keyspace, key).setIncrement(by).setTtlMs(ProtoMapper.ttlMs(ttlIfNew)));
  }

  /// Changes only a key's time to live. A missing key fails the transaction with `NO_SUCH_KEY`.
  ///
  /// @param ttl the new time to live; zero = no expiry
  public Txn setTtl(String keyspace, byte[] key, Duration ttl) {
    return add(write(keyspace, key).setSetTtl(true).setTtlMs(ProtoMapper.ttlMs(ttl)));
  }

  Txn add(TxnRequest.Write.Builder write) {
    request.addWrites(write);
    return this;
  }

  TxnRequest request() {
    return request.build();
  }

  private static TxnRequest.Check.Builder check(String keyspace, byte[] key) {
    return TxnRequest.Check.newBuilder().setKeyspace(keyspace).setKey(ByteString.copyFrom(key));
  }

  private static TxnRequest.Write.Builder write(String keyspace, byte[] key) {
    return TxnRequest.Write.newBuilder().setKeyspace(keyspace).setKey(ByteString.copyFrom(key));
  }
}
