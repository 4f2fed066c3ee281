package io.ringhold.operator.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// The self-signed certificate authority that issues a cluster's node and admin certificates.
public record ClusterCa(TlsKeyPair own) {
  private static final Duration YEARS = Duration.ofDays(3650);
  private static final Duration QUARTER = Duration.ofDays(90);
  private static final Duration RENEWED_BEFORE = Duration.ofDays(30);
  private static final Duration AUTHORITY_RENEWED_BEFORE = Duration.ofDays(365);

  /// How far certificates are backdated, because the clocks of machines differ.
  private static final Duration CLOCKS_DIFFER = Duration.ofHours(1);

  private interface Details {
    void add(JcaX509v3CertificateBuilder certificate, JcaX509ExtensionUtils extensions)
        throws IOException, GeneralSecurityException;
  }

  /// Creates a self-signed CA, valid for ten years. Its common name is `name` and a timestamp.
  public static ClusterCa make(String name, Instant now) {
    KeyPair keys = keys();
    // Of several trusted authorities with the same name, grpc-java keeps only the last.
    X500Name subject = new X500Name("CN=" + name + " " + now.toEpochMilli());
    return new ClusterCa(
        new TlsKeyPair(
            certificate(
                subject,
                keys.getPrivate(),
                subject,
                keys,
                now,
                YEARS,
                (certificate, extensions) -> {
                  certificate.addExtension(
                      Extension.basicConstraints, true, new BasicConstraints(0));
                  certificate.addExtension(
                      Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
                  certificate.addExtension(
                      Extension.subjectKeyIdentifier,
                      false,
                      extensions.createSubjectKeyIdentifier(keys.getPublic()));
                }),
            keys.getPrivate()));
  }

  /// Issues a certificate for these URIs and hosts, which is valid for 90 days.
  public TlsKeyPair issue(String name, List<String> uris, List<String> hosts, Instant now) {
    KeyPair keys = keys();
    GeneralName[] names =
        Stream.concat(
                uris.stream()
                    .map(uri -> new GeneralName(GeneralName.uniformResourceIdentifier, uri)),
                hosts.stream()
                    .map(host ->
                        new GeneralName(
                            host.matches("[0-9.]+") ? GeneralName.iPAddress : GeneralName.dNSName,
                            host)))
            .toArray(GeneralName[]::new);
    return new TlsKeyPair(
        certificate(
            new X500Name(own.certificate().getSubjectX500Principal().getName()),
            own.key(),
            new X500Name("CN=" + name),
            keys,
            now,
            QUARTER,
            (certificate, extensions) -> {
              certificate.addExtension(
                  Extension.subjectAlternativeName, false, new GeneralNames(names));
              // The key identifier tells this CA from another one of the same name.
              certificate.addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  extensions.createAuthorityKeyIdentifier(own.certificate().getPublicKey()));
            }),
        keys.getPrivate());
  }

  /// Whether this CA needs no replacement: it is valid for another year, and was not made before
  /// `rotated`, the time of the last rotation that the user asked for.
  public boolean isGood(Instant rotated, Instant now) {
    return !madeAt(own.certificate()).isBefore(rotated)
        && own.isValidFor(AUTHORITY_RENEWED_BEFORE, now);
  }

  /// Whether the certificate `issued` can stay. Until `isCopied` is true and this CA is `spread`
  /// old, it must be valid for `spread` longer. After that it must be valid for 30 more days, and
  /// its CA must not predate `rotated`, the last rotation that the user asked for.
  ///
  /// @param authorities the trusted CAs; a certificate that none of them has issued is not good
  /// @param isCopied whether the applications in other namespaces trust this CA
  /// @param spread how long a new certificate needs to reach all pods
  public boolean isGood(
      TlsKeyPair issued,
      List<X509Certificate> authorities,
      boolean isCopied,
      Instant rotated,
      Duration spread,
      Instant now) {
    if (!isCopied || !hasSpread(own, spread, now)) {
      return issued.isValidFor(spread, now) && authorities.stream().anyMatch(issued::isFrom);
    }
    return issued.isValidFor(RENEWED_BEFORE, now)
        && authorities.stream()
            .filter(one -> !madeAt(one).isBefore(rotated))
            .anyMatch(issued::isFrom);
  }

  /// Whether the nodes' certificate is from this CA, and older than `spread`, so all pods have it.
  public boolean hasTakenOver(TlsKeyPair nodes, Duration spread, Instant now) {
    return nodes.isFrom(own.certificate()) && hasSpread(nodes, spread, now);
  }

  public static boolean hasSpread(TlsKeyPair keyPair, Duration spread, Instant now) {
    return !now.isBefore(madeAt(keyPair.certificate()).plus(spread));
  }

  public static Instant madeAt(X509Certificate certificate) {
    return certificate.getNotBefore().toInstant().plus(CLOCKS_DIFFER);
  }

  private static KeyPair keys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @SuppressWarnings("JavaUtilDate") // the library's own
  private static X509Certificate certificate(
      X500Name issuer,
      PrivateKey signer,
      X500Name subject,
      KeyPair keys,
      Instant now,
      Duration validity,
      Details details) {
    try {
      JcaX509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              issuer,
              new BigInteger(127, new SecureRandom()),
              Date.from(now.minus(CLOCKS_DIFFER)),
              Date.from(now.plus(validity)),
              subject,
              keys.getPublic());
      details.add(builder, new JcaX509ExtensionUtils());
      return new JcaX509CertificateConverter()
          .getCertificate(
              builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer)));
    } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }
}
