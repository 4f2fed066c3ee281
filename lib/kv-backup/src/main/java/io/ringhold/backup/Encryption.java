package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts backup objects with AES-256-GCM. Names are authenticated, so nobody can swap objects.
final class Encryption {
  private static final int KEY_CHARACTERS_MIN = 32;
  private static final byte FORMAT = 1;
  private static final int NONCE_BYTES = 12;
  private static final int HEADER_BYTES = 1 + NONCE_BYTES;
  private static final int TAG_BYTES = 16;

  private final SecureRandom random = new SecureRandom();
  private final SecretKeySpec key;

  Encryption(String secret) {
    if (secret.strip().length() < KEY_CHARACTERS_MIN) {
      throw new BackupException(
          "the key needs at least 32 random characters; make one with: (umask 077; openssl rand -base64 32 >backup.key)");
    }
    key = new SecretKeySpec(Hashing.sha256().hashString(secret.strip(), UTF_8).asBytes(), "AES");
  }

  /// Returns a buffer for this many plain bytes, with room around it to encrypt them in place.
  static ByteBuffer room(int bytes) {
    return ByteBuffer.allocate(HEADER_BYTES + bytes + TAG_BYTES).slice(HEADER_BYTES, bytes);
  }

  byte[] encrypt(String name, byte[] plain) {
    return encrypt(name, room(plain.length).put(plain));
  }

  /// Encrypts an object in place. `plain` is a filled buffer from [#room], and is overwritten.
  @SuppressWarnings("ByteBufferBackingArray") // all of it is meant
  byte[] encrypt(String name, ByteBuffer plain) {
    byte[] header = new byte[HEADER_BYTES];
    random.nextBytes(header);
    header[0] = FORMAT;
    byte[] sealed = plain.array();
    System.arraycopy(header, 0, sealed, 0, HEADER_BYTES);
    try {
      cipher(Cipher.ENCRYPT_MODE, name, sealed)
          .doFinal(sealed, HEADER_BYTES, plain.capacity(), sealed, HEADER_BYTES);
      return sealed;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  /// Returns the plain bytes of an object, or empty if it is damaged or the key is wrong.
  Optional<byte[]> decrypt(String name, byte[] sealed) {
    if (sealed.length < HEADER_BYTES + TAG_BYTES || sealed[0] != FORMAT) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          cipher(Cipher.DECRYPT_MODE, name, sealed)
              .doFinal(sealed, HEADER_BYTES, sealed.length - HEADER_BYTES));
    } catch (GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  private Cipher cipher(int mode, String name, byte[] sealed) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, sealed, 1, NONCE_BYTES));
    cipher.updateAAD(name.getBytes(UTF_8));
    return cipher;
  }
}
