package io.ringhold.client;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Files in PEM form with which a client speaks TLS. They may be replaced at any time: connections
/// from then on use the new ones.
///
/// @param authorities the certificate authorities that the client trusts, such as `ca.crt`
/// @param certificate the client's own certificate; null if it has none
/// @param key the private key of that certificate, in PKCS #8 form
public record TlsFiles(Path authorities, @Nullable Path certificate, @Nullable Path key) {
  public TlsFiles {
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException("a certificate needs its key, and a key its certificate");
    }
  }

  /// Returns the files of a client that has no certificate of its own.
  public static TlsFiles trusting(Path authorities) {
    return new TlsFiles(authorities, null, null);
  }

  public TlsFiles withCertificate(Path certificate, Path key) {
    return new TlsFiles(authorities, certificate, key);
  }
}
