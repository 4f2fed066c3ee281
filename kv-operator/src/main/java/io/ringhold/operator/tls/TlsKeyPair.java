package io.ringhold.operator.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;

/// An X.509 certificate and its private key, with conversion to and from PEM.
public record TlsKeyPair(X509Certificate certificate, PrivateKey key) {
  private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

  /// Parses a PEM certificate and a PEM PKCS #8 EC key, and throws if either is malformed.
  public static TlsKeyPair read(String certificate, String key) throws GeneralSecurityException {
    String encoded = key.replaceAll("-----[^-]*-----|\\s", "");
    try {
      return new TlsKeyPair(
          certificate(certificate),
          KeyFactory.getInstance("EC")
              .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(encoded))));
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static X509Certificate certificate(String pem) throws GeneralSecurityException {
    var in = new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII));
    return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
  }

  boolean isValidFor(Duration time, Instant now) {
    return certificate.getNotAfter().toInstant().isAfter(now.plus(time));
  }

  /// The DNS names and IP addresses that the certificate is for.
  public Set<String> hosts() {
    try {
      return Stream.ofNullable(certificate.getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .filter(name -> !name.getFirst().equals(GeneralName.uniformResourceIdentifier))
          .map(name -> String.valueOf(name.get(1)))
          .collect(Collectors.toSet());
    } catch (GeneralSecurityException _) {
      return Set.of();
    }
  }

  public boolean isFrom(X509Certificate authority) {
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  /// Returns all certificates in a PEM text, or none if it cannot be parsed.
  public static List<X509Certificate> certificates(String pem) {
    try (var in = new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII))) {
      return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
          .map(X509Certificate.class::cast)
          .toList();
    } catch (IOException | GeneralSecurityException _) {
      return List.of();
    }
  }

  public static String text(X509Certificate certificate) {
    try {
      return pem("CERTIFICATE", certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public String certificateText() {
    return text(certificate);
  }

  public String keyText() {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  private static String pem(String what, byte[] content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(what, LINES.encodeToString(content), what);
  }

  @Override
  public String toString() {
    return "TlsKeyPair[" + certificate.getSubjectX500Principal() + "]";
  }
}
