package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.ringhold.bytes.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.CipherOutputStream;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts backup objects with AES-256-GCM. Names are authenticated, so nobody can swap objects.
///
/// It has all keys that a repository has had, and encrypts with the last. The first byte of an
/// object is the number of its key, from 1.
final class Encryption {
  static final int KEYS_MAX = 255;

  private static final int KEY_CHARACTERS_MIN = 32;
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int HEADER_BYTES = 1 + NONCE_BYTES;
  private static final int TAG_BYTES = 16;
  private static final int PIECE_BYTES = 128 << 10;

  /// How many bytes larger an object is than its content.
  static final int OVERHEAD = HEADER_BYTES + TAG_BYTES;

  private final SecureRandom random = new SecureRandom();
  private final byte[] keys;

  Encryption(String secret) {
    this(new byte[0], secret);
  }

  /// @param earlierKeys what [#keys] has returned before the key was changed to `secret`
  Encryption(byte[] earlierKeys, String secret) {
    if (secret.strip().length() < KEY_CHARACTERS_MIN) {
      throw new BackupException(
          "the key needs at least 32 random characters; make one with: (umask 077; openssl rand -base64 32 >backup.key)");
    }
    byte[] key = Hashing.sha256().hashString(secret.strip(), UTF_8).asBytes();
    keys = Bytes.wrap(earlierKeys).concat(Bytes.wrap(key)).toArray();
  }

  /// Returns an encryption that has `secret` as its key of this number, and lacks the earlier keys.
  static Encryption onlyKey(int number, String secret) {
    byte[] unknown = new byte[(number - 1) * KEY_BYTES];
    new SecureRandom().nextBytes(unknown);
    return new Encryption(unknown, secret);
  }

  byte[] keys() {
    return keys.clone();
  }

  byte[] earlierKeys() {
    return Arrays.copyOf(keys, keys.length - KEY_BYTES);
  }

  int keyNumber() {
    return keys.length / KEY_BYTES;
  }

  byte[] encrypt(String name, byte[] plain) throws IOException {
    var sealed = new ByteArrayOutputStream(plain.length + OVERHEAD);
    encrypt(name, out -> out.write(plain), sealed);
    return sealed.toByteArray();
  }

  void encrypt(String name, Bucket.Content plain, OutputStream sealed) throws IOException {
    byte[] header = new byte[HEADER_BYTES];
    random.nextBytes(header);
    header[0] = (byte) keyNumber();
    sealed.write(header);
    try {
      Cipher cipher = encrypting(name, header);
      // Closing this stream would also close `sealed`, and authenticate a part of the content.
      plain.writeTo(new CipherOutputStream(sealed, cipher));
      sealed.write(cipher.doFinal());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES", e);
    }
  }

  /// Returns the plain bytes of an object, or empty if it is damaged or the key is wrong.
  Optional<byte[]> decrypt(String name, byte[] sealed) throws IOException {
    var plain = new ByteArrayOutputStream(sealed.length);
    return decrypt(name, new ByteArrayInputStream(sealed), plain)
        ? Optional.of(plain.toByteArray())
        : Optional.empty();
  }

  /// Decrypts an object of any size in little memory, and returns whether it is authentic. If it is
  /// not, the caller must discard what was written to `plain`.
  ///
  /// The JDK's GCM holds a whole message until it has checked the tag. So this decrypts in counter
  /// mode, as GCM does inside, and gets the expected tag by encrypting the result again.
  boolean decrypt(String name, InputStream sealed, OutputStream plain) throws IOException {
    byte[] header = sealed.readNBytes(HEADER_BYTES);
    if (header.length < HEADER_BYTES
        || header[0] == 0
        || Byte.toUnsignedInt(header[0]) > keyNumber()) {
      return false;
    }
    try {
      Cipher decrypting = counting(header);
      Cipher checking = encrypting(name, header);
      // The last bytes that were read are held back, because they may be the tag.
      byte[] read = new byte[PIECE_BYTES + TAG_BYTES];
      byte[] piece = new byte[PIECE_BYTES];
      byte[] again = new byte[PIECE_BYTES + 2 * TAG_BYTES];
      if (sealed.readNBytes(read, 0, TAG_BYTES) < TAG_BYTES) {
        return false;
      }
      for (int bytes; (bytes = sealed.readNBytes(read, TAG_BYTES, PIECE_BYTES)) > 0; ) {
        var _ = decrypting.update(read, 0, bytes, piece);
        var _ = checking.update(piece, 0, bytes, again);
        plain.write(piece, 0, bytes);
        System.arraycopy(read, bytes, read, 0, TAG_BYTES);
      }
      int end = checking.doFinal(again, 0);
      return MessageDigest.isEqual(
          Arrays.copyOfRange(again, end - TAG_BYTES, end), Arrays.copyOf(read, TAG_BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES", e);
    }
  }

  private Cipher encrypting(String name, byte[] header) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.ENCRYPT_MODE,
        key(header),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, header, 1, NONCE_BYTES));
    cipher.updateAAD(name.getBytes(UTF_8));
    return cipher;
  }

  /// GCM encrypts the content with the counters from 2 on (NIST SP 800-38D, section 7.1).
  private Cipher counting(byte[] header) throws GeneralSecurityException {
    byte[] counter = ByteBuffer.allocate(16).put(header, 1, NONCE_BYTES).putInt(2).array();
    Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
    cipher.init(Cipher.DECRYPT_MODE, key(header), new IvParameterSpec(counter));
    return cipher;
  }

  private SecretKeySpec key(byte[] header) {
    return new SecretKeySpec(
        keys, (Byte.toUnsignedInt(header[0]) - 1) * KEY_BYTES, KEY_BYTES, "AES");
  }
}
