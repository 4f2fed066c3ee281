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

  /// Those of these keys that go on with `more`. No separator is added.
  public Prefix prefix(String more) {
    return new Prefix(calls, keyspace, text.concat(more));
  }

  /// Values are text in UTF-8.
  public Store<String> strings() {
    return as(Codec.STRINGS);
  }

  /// Values are bytes. An array must not change while a call has it.
  public Store<byte[]> bytes() {
    return as(Codec.BYTES);
  }

  /// Values have a type of the application.
  public <V> Store<V> as(Codec<V> codec) {
    return new Store<>(calls, keyspace, new StoreEncoding<>(text, codec), ReadLevel.LINEARIZABLE);
  }

  /// For a keyspace of the mode AVAILABLE, which has other verbs.
  public <V> AvailableStore<V> available(Codec<V> codec) {
    return new AvailableStore<>(
        calls, keyspace, new StoreEncoding<>(text, codec), calls.client().available(keyspace));
  }
}
