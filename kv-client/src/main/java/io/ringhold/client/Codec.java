package io.ringhold.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/// Converts values to bytes and back, on any thread. What it throws becomes the cause of a
/// [CodecException].
///
/// ```java
/// Codec<Cart> carts = new Codec<>(json::writeValueAsBytes, b -> json.readValue(b, Cart.class));
/// ```
public record Codec<V>(Conversion<V, byte[]> encoder, Conversion<byte[], V> decoder) {
  /// The codec for UTF-8. It fails on invalid text, so that an update cannot damage a value.
  public static final Codec<String> STRINGS =
      new Codec<>(
          Codec::utf8, bytes -> UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());

  /// The codec that leaves bytes unchanged.
  public static final Codec<byte[]> BYTES = new Codec<>(bytes -> bytes, bytes -> bytes);

  /// The codec for numbers in decimal text, as [Store#increment] writes them.
  public static final Codec<Long> LONGS =
      new Codec<>(
          number -> utf8(number.toString()), bytes -> Long.valueOf(new String(bytes, UTF_8)));

  /// A function that may throw checked exceptions. It does not return null.
  @FunctionalInterface
  public interface Conversion<A, B> {
    B apply(A from) throws Exception;
  }

  static byte[] utf8(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    if (!text.equals(new String(bytes, UTF_8))) {
      throw new IllegalArgumentException(
          "the text has half of a surrogate pair, which UTF-8 cannot hold");
    }
    return bytes;
  }
}
