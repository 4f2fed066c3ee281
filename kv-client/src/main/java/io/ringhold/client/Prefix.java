package io.ringhold.client;

/// The keys of a keyspace that begin with some text. Choose the type of their values to use them.
public final class Prefix {
  private final ObservedClient calls;
  private final String keyspace;
  private final String text;

  Prefix(ObservedClient calls, String keyspace, String text) {
    this.calls = calls;
    this.keyspace = keyspace;
    this.text = text;
  }

  /// Returns the keys whose prefix continues with `more`. No separator is added.
  public Prefix prefix(String more) {
    return new Prefix(calls, keyspace, text.concat(more));
  }

  /// Returns a store of these keys whose values are UTF-8 text.
  public Store<String> strings() {
    return as(Codec.STRINGS);
  }

  /// Returns a store of these keys with byte values. An array must not change during a call.
  public Store<byte[]> bytes() {
    return as(Codec.BYTES);
  }

  /// Returns a store of these keys whose values the codec converts.
  public <V> Store<V> as(Codec<V> codec) {
    return new Store<>(calls, keyspace, new StoreEncoding<>(text, codec), ReadLevel.LINEARIZABLE);
  }

  /// Returns a store of these keys for a keyspace of the mode AVAILABLE.
  public <V> AvailableStore<V> available(Codec<V> codec) {
    return new AvailableStore<>(
        calls, keyspace, new StoreEncoding<>(text, codec), calls.client().available(keyspace));
  }
}
