package io.ringhold.server.tls;

import io.grpc.util.CertificateUtils;
import io.ringhold.server.failure.Causes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The parsed certificate and key files of the node's TLS directory, as read at one moment.
///
/// @param chain the node's certificate first, then those of its issuers
/// @param authorities the trusted CAs
/// @param revoked the certificates that are refused
/// @param text the contents of all files, to detect changes
record TlsMaterial(
    List<X509Certificate> chain,
    PrivateKey key,
    List<X509Certificate> authorities,
    List<X509Certificate> revoked,
    String text) {
  static final String CERTIFICATE = "tls.crt";
  static final String KEY = "tls.key";
  static final String AUTHORITIES = "ca.crt";
  static final String REVOKED = "revoked.crt";

  /// @throws Unusable when a file is missing or wrong, or when they do not belong together
  static TlsMaterial read(Path directory) throws Unusable {
    String certificate = file(directory, CERTIFICATE);
    String key = file(directory, KEY);
    String authorities = file(directory, AUTHORITIES);
    String revoked = Files.notExists(directory.resolve(REVOKED)) ? "" : file(directory, REVOKED);
    TlsMaterial read =
        new TlsMaterial(
            certificates(directory, CERTIFICATE, certificate),
            key(directory, key),
            certificates(directory, AUTHORITIES, authorities),
            revoked.isBlank() ? List.of() : certificates(directory, REVOKED, revoked),
            String.join("\0", certificate, key, authorities, revoked));
    read.requirePair(directory);
    return read;
  }

  /// Whether a certificate is revoked. It compares public keys, because a certificate's owner can
  /// change the bytes of its signature and keep it valid.
  boolean revokes(X509Certificate certificate) {
    return revoked.stream().anyMatch(one -> one.getPublicKey().equals(certificate.getPublicKey()));
  }

  /// Returns the earliest expiry among the chain and its CA. If several CAs have the issuer's name,
  /// the one that expires last counts, because a renewed CA may be listed beside the old one.
  static Instant expiry(List<X509Certificate> chain, List<X509Certificate> authorities) {
    Optional<Instant> issuer =
        authorities.stream()
            .filter(one ->
                one.getSubjectX500Principal().equals(chain.getLast().getIssuerX500Principal()))
            .map(one -> one.getNotAfter().toInstant())
            .max(Comparator.naturalOrder());
    return Stream.concat(chain.stream().map(one -> one.getNotAfter().toInstant()), issuer.stream())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static String file(Path directory, String name) throws Unusable {
    try {
      return Files.readString(directory.resolve(name), StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException _) {
      throw new Unusable("%s does not exist".formatted(directory.resolve(name)));
    } catch (IOException e) {
      throw new Unusable(
          "%s cannot be read: %s".formatted(directory.resolve(name), Causes.message(e)));
    }
  }

  private static List<X509Certificate> certificates(Path directory, String name, String pem)
      throws Unusable {
    try {
      List<X509Certificate> found = List.of(CertificateUtils.getX509Certificates(stream(pem)));
      if (!found.isEmpty()) {
        return found;
      }
    } catch (GeneralSecurityException _) {
      // The exception below reports it.
    }
    throw new Unusable(
        "%s holds no certificate in PEM form, which begins with -----BEGIN CERTIFICATE-----"
            .formatted(directory.resolve(name)));
  }

  private static PrivateKey key(Path directory, String pem) throws Unusable {
    try {
      return CertificateUtils.getPrivateKey(stream(pem));
    } catch (GeneralSecurityException | IOException | RuntimeException _) {
      // The cause is left out, because it may quote the key.
      throw new Unusable(
          "%s is not a private key in PKCS #8 form, which begins with -----BEGIN PRIVATE KEY-----. To convert another key: openssl pkcs8 -topk8 -nocrypt -in OLD.key -out %s"
              .formatted(directory.resolve(KEY), KEY));
    }
  }

  /// Throws unless the key matches the certificate. A renewal may have replaced only one file yet.
  private void requirePair(Path directory) throws Unusable {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> key.getAlgorithm();
        };
    byte[] probe = {1};
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(probe);
      byte[] signed = signature.sign();
      signature.initVerify(chain.getFirst().getPublicKey());
      signature.update(probe);
      if (signature.verify(signed)) {
        return;
      }
    } catch (GeneralSecurityException _) {
      // The key has another algorithm than the certificate.
    }
    throw new Unusable(
        "%s is not the key of the certificate in %s"
            .formatted(directory.resolve(KEY), CERTIFICATE));
  }

  private static InputStream stream(String pem) {
    return new ByteArrayInputStream(pem.getBytes(StandardCharsets.ISO_8859_1));
  }

  /// Returns the certificate's subject and expiry, and never the private key.
  @Override
  public String toString() {
    return "certificate of %s, valid until %s"
        .formatted(
            chain.getFirst().getSubjectX500Principal(), chain.getFirst().getNotAfter().toInstant());
  }

  /// Thrown if a TLS file cannot be used. The message is one line: which file, and what is wrong.
  static final class Unusable extends Exception {
    private static final long serialVersionUID = 1L;

    Unusable(String why) {
      super(why);
    }
  }
}
