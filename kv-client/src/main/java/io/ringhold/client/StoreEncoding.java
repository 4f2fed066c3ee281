package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Converts the keys and values of a typed store to bytes and back, with its prefix and [Codec].
record StoreEncoding<V>(String prefix, Codec<V> codec) {
  String fullKey(String key) {
    return prefix.concat(key); // unlike +, it refuses null
  }

  byte[] key(String key) {
    return Codec.utf8(fullKey(key));
  }

  List<byte[]> keys(Collection<String> keys) {
    return keys.stream().map(this::key).toList();
  }

  ScanRange range(String keyPrefix) {
    return ScanRange.prefix(key(keyPrefix));
  }

  String shortKey(byte[] key) {
    try {
      return Codec.STRINGS.decoder().apply(key).substring(prefix.length());
    } catch (Exception e) {
      throw new CodecException(
          "the key '%s' is not UTF-8; read it with Ringhold.client()"
              .formatted(new String(key, UTF_8)),
          e);
    }
  }

  byte[] encode(String key, V value) {
    Objects.requireNonNull(value, "a value cannot be null; delete the key instead");
    try {
      return Objects.requireNonNull(codec.encoder().apply(value), "the codec returned null");
    } catch (Exception e) {
      throw new CodecException(
          "the codec cannot encode the value for '%s', so nothing was written"
              .formatted(fullKey(key)),
          e);
    }
  }

  V decode(String key, byte[] value) {
    try {
      return Objects.requireNonNull(codec.decoder().apply(value), "the codec returned null");
    } catch (Exception e) {
      throw new CodecException(
          "the codec cannot decode the value of '%s', which stays as it is; read it with bytes()"
              .formatted(fullKey(key)),
          e);
    }
  }

  Stored<V> stored(Entry entry) {
    String key = shortKey(entry.key());
    return new Stored<>(
        key, decode(key, entry.value()), entry.version(), Optional.ofNullable(entry.expiresAt()));
  }
}
