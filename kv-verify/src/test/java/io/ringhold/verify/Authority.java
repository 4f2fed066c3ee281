package io.ringhold.verify;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// Makes certificates for a test. All authorities have the same name, so a node can tell them apart
/// only by their keys.
final class Authority {
  private static final String NAME = "CN=authority";
  private static final Duration VALIDITY = Duration.ofDays(30);
  private static final char[] PASSWORD = "changeit".toCharArray();
  private static final Base64.Encoder PEM = Base64.getMimeEncoder(64, new byte[] {'\n'});

  private final KeyPair keys;
  private final X509Certificate own;

  Authority() {
    try {
      keys = newKeys();
      var mayIssue = Extension.create(Extension.basicConstraints, true, new BasicConstraints(true));
      own = sign(NAME, keys, Instant.now(), mayIssue);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// A certificate and its key, for which this authority vouches.
  ///
  /// @param names such as `uri:ringhold://orders/node,ip:127.0.0.1`
  Identity identity(String names) throws IOException, GeneralSecurityException {
    return identity(names, Instant.now());
  }

  Identity expired(String names) throws IOException, GeneralSecurityException {
    return identity(names, Instant.now().minus(VALIDITY.multipliedBy(2)));
  }

  private Identity identity(String names, Instant from)
      throws IOException, GeneralSecurityException {
    var all = Stream.of(names.split(",")).map(Authority::name).toArray(GeneralName[]::new);
    var isFor = Extension.create(Extension.subjectAlternativeName, false, new GeneralNames(all));
    KeyPair pair = newKeys();
    return new Identity(
        sign("CN=" + names.replaceAll("[^a-z]", ""), pair, from, isFor), pair.getPrivate());
  }

  private static GeneralName name(String name) {
    int kind =
        name.startsWith("ip:")
            ? GeneralName.iPAddress
            : name.startsWith("dns:") ? GeneralName.dNSName : GeneralName.uniformResourceIdentifier;
    return new GeneralName(kind, name.substring(name.indexOf(':') + 1));
  }

  String pem() throws GeneralSecurityException {
    return pem("CERTIFICATE", own.getEncoded());
  }

  SSLContext trusting(@Nullable Identity shown, String protocol)
      throws IOException, GeneralSecurityException {
    // JKS, because PKCS12 hashes the password ten thousand times.
    var store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setCertificateEntry("authority", own);
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    if (shown != null) {
      store.setKeyEntry("own", shown.secret(), PASSWORD, new X509Certificate[] {shown.signed()});
    }
    var identities = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    identities.init(store, PASSWORD);
    var context = SSLContext.getInstance(protocol);
    context.init(identities.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  record Identity(X509Certificate signed, PrivateKey secret) {
    String certificate() throws GeneralSecurityException {
      return pem("CERTIFICATE", signed.getEncoded());
    }

    String key() {
      return pem("PRIVATE KEY", secret.getEncoded());
    }
  }

  private static String pem(String what, byte[] content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(what, PEM.encodeToString(content), what);
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return generator.generateKeyPair();
  }

  @SuppressWarnings("JavaUtilDate") // the library's own
  private X509Certificate sign(String subject, KeyPair of, Instant from, Extension purpose)
      throws IOException, GeneralSecurityException {
    var identifiers = new JcaX509ExtensionUtils();
    var certificate =
        new JcaX509v3CertificateBuilder(
                new X500Name(NAME),
                new BigInteger(127, new SecureRandom()),
                Date.from(from),
                Date.from(from.plus(VALIDITY)),
                new X500Name(subject),
                of.getPublic())
            .addExtension(purpose)
            .addExtension(
                Extension.subjectKeyIdentifier,
                false,
                identifiers.createSubjectKeyIdentifier(of.getPublic()))
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                identifiers.createAuthorityKeyIdentifier(keys.getPublic()));
    try {
      var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
      return new JcaX509CertificateConverter().getCertificate(certificate.build(signer));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }
}
