package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.GetSiblingsRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.UpdateRequest;

/// A keyspace that takes writes without a majority: see `docs/use/available.md`.
///
/// ```java
/// var carts = kv.available("carts");
/// Siblings cart = carts.get(key);
/// carts.put(key, merge(cart.values()), cart.context());
/// ```
///
/// Calls block and throw [KvException]. A write is not retried once a node may have begun it: it is
/// then [KvException.Kind#INDETERMINATE]. Each write returns what the key holds after it.
public final class AvailableKeyspace {
  private final AnyNodeCaller calls;
  private final String name;
  private final int r;
  private final int w;

  AvailableKeyspace(AnyNodeCaller calls, String name, int r, int w) {
    this.calls = calls;
    this.name = name;
    this.r = r;
    this.w = w;
  }

  /// Returns a view with other read and write quorums, each 1 to N, or 0 for the keyspace's own.
  public AvailableKeyspace withQuorums(int r, int w) {
    return new AvailableKeyspace(calls, name, r, w);
  }

  public Siblings get(byte[] key) {
    var request =
        GetSiblingsRequest.newBuilder().setKeyspace(name).setKey(ProtoMapper.bytes(key)).setR(r);
    return siblings(calls.read(KvGrpc.getGetSiblingsMethod(), request.build()));
  }

  /// @param context the causal context of the last response for this key, whose values this put
  ///   replaces; if it is empty, the value is stored beside the existing ones as a sibling
  public Siblings put(byte[] key, byte[] value, String context) {
    return send(update(key).setPut(ProtoMapper.bytes(value)).setContext(context));
  }

  /// Writes a value that supersedes all values that the node finds when it reads the key first.
  public Siblings replace(byte[] key, byte[] value) {
    return send(update(key).setPut(ProtoMapper.bytes(value)).setReplace(true));
  }

  /// @param context the causal context of the values to delete; if empty, the node reads them first
  public Siblings delete(byte[] key, String context) {
    return send(update(key).setDelete(true).setContext(context));
  }

  /// Adds to a counter. The keyspace must have the policy `COUNTER`.
  public Siblings increment(byte[] key, long by) {
    return send(update(key).setIncrement(by));
  }

  /// Adds an element to a set. The keyspace must have the policy `ADD_WINS_SET`.
  public Siblings add(byte[] key, byte[] element) {
    return send(update(key).setAdd(ProtoMapper.bytes(element)));
  }

  /// Removes an element from a set. The keyspace must have the policy `ADD_WINS_SET`.
  ///
  /// @param context as for [#delete]
  public Siblings remove(byte[] key, byte[] element, String context) {
    return send(update(key).setRemove(ProtoMapper.bytes(element)).setContext(context));
  }

  private UpdateRequest.Builder update(byte[] key) {
    return UpdateRequest.newBuilder().setKeyspace(name).setKey(ProtoMapper.bytes(key)).setW(w);
  }

  private Siblings send(UpdateRequest.Builder update) {
    return siblings(calls.changeOnce(KvGrpc.getUpdateMethod(), update.build()));
  }

  private static Siblings siblings(io.ringhold.api.v1.Siblings wire) {
    return new Siblings(
        wire.getValuesList().stream().map(ByteString::toByteArray).toList(), wire.getContext());
  }
}
