package io.ringhold.client;

import io.ringhold.client.KvException.Kind;
import java.util.Map;

/// The result of an admin query: a value, or the reason why the cluster could not tell it. The two
/// are never mixed: an empty list inside a [Known] is really empty.
public sealed interface Answer<T> {
  /// A value that a majority has confirmed, or that a node reports about itself.
  record Known<T>(T value) implements Answer<T> {}

  /// The cluster could not tell the value, so the caller can conclude nothing about it.
  ///
  /// @param reason a code in capitals, as in [KvException#reason()]
  /// @param why one sentence for a person
  record Unknown<T>(String reason, String why) implements Answer<T> {}

  /// Returns the value.
  ///
  /// @throws KvException of [Kind#UNAVAILABLE] if it is unknown
  default T known() {
    if (this instanceof Unknown<T> unknown) {
      throw KvException.of(Kind.UNAVAILABLE, unknown.reason(), unknown.why(), Map.of(), null);
    }
    return ((Known<T>) this).value();
  }
}
