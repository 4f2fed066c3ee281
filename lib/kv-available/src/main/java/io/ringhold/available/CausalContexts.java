package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Encodes version vectors as the opaque causal contexts that clients hold, and verifies them.
///
/// A made-up vector, or that of another key, would cover writes that nobody has read, even future
/// ones, and they would be lost without a trace. So a context is signed.
public final class CausalContexts {
  private static final String HMAC = "HmacSHA256";
  private static final int SIGNATURE_BYTES = 16;

  /// An HMAC that is initialized with the secret. It is only cloned, so threads can share it.
  private final Mac keyed;

  /// @param secret random, made with the keyspace, and the same on all nodes
  public CausalContexts(byte[] secret) {
    try {
      keyed = Mac.getInstance(HMAC);
      keyed.init(new SecretKeySpec(secret, HMAC));
      keyed.update(new byte[0]);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HMAC, e);
    }
  }

  public byte[] seal(Bytes key, VersionVector vector) {
    byte[] body = SiblingsCodec.encode(key, new Siblings(vector, List.of()));
    return ByteBuffer.allocate(SIGNATURE_BYTES + body.length)
        .put(sign(key, body))
        .put(body)
        .array();
  }

  /// Returns the version vector in a context, or empty unless signed for this key and keyspace.
  public Optional<VersionVector> open(Bytes key, byte[] context) {
    if (context.length < SIGNATURE_BYTES) {
      return Optional.empty();
    }
    byte[] body = Arrays.copyOfRange(context, SIGNATURE_BYTES, context.length);
    return MessageDigest.isEqual(sign(key, body), Arrays.copyOf(context, SIGNATURE_BYTES))
        ? Optional.of(SiblingsCodec.decode(key, body).vector())
        : Optional.empty();
  }

  private byte[] sign(Bytes key, byte[] body) {
    try {
      var mac = (Mac) keyed.clone();
      mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(key.length()).array());
      mac.update(key.array());
      return Arrays.copyOf(mac.doFinal(body), SIGNATURE_BYTES);
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the JDK's own provider can clone " + HMAC, e);
    }
  }
}
