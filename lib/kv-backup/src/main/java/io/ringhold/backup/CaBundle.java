package io.ringhold.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Loads the certificates in `AWS_CA_BUNDLE`, as other AWS tools do but the Java SDK does not.
final class CaBundle {
  private CaBundle() {}

  /// Returns trust managers for the CAs in a PEM file, in addition to the JVM's default CAs.
  static TrustManager[] trust(Path file) {
    try (var in = Files.newInputStream(file)) {
      List<Certificate> authorities =
          new ArrayList<>(CertificateFactory.getInstance("X.509").generateCertificates(in));
      if (authorities.isEmpty()) {
        throw new CertificateException("the file is empty");
      }
      authorities.addAll(List.of(((X509TrustManager) trusting(null)[0]).getAcceptedIssuers()));
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate authority : authorities) {
        store.setCertificateEntry("authority-" + store.size(), authority);
      }
      return trusting(store);
    } catch (IOException | GeneralSecurityException _) {
      throw new BackupException(
          "cannot read certificates from %s, so nothing was done. Set AWS_CA_BUNDLE to a readable PEM file"
              .formatted(file));
    }
  }

  private static TrustManager[] trusting(@Nullable KeyStore store) throws GeneralSecurityException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }
}
