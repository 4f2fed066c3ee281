package io.ringhold.client;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import org.jspecify.annotations.Nullable;

/// Provides the TLS credentials of each new connection. It reads the certificate files again every
/// time, because they may have been rotated.
final class ReloadingCredentials {
  private final @Nullable TlsFiles files;
  private volatile ChannelCredentials last;

  /// @param files the TLS files; null for plain text
  /// @throws IllegalArgumentException when a file cannot be used
  ReloadingCredentials(@Nullable TlsFiles files) {
    this.files = files;
    try {
      this.last = files == null ? InsecureChannelCredentials.create() : read(files);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  ChannelCredentials current() {
    if (files != null) {
      try {
        last = read(files);
      } catch (IOException e) {
        // The files are half replaced at this moment, so the previous credentials stay in use.
      }
    }
    return last;
  }

  private static ChannelCredentials read(TlsFiles files) throws IOException {
    var builder =
        TlsChannelCredentials.newBuilder().trustManager(certificates(files.authorities()));
    if (files.certificate() == null || files.key() == null) {
      return builder.build();
    }
    var credentials =
        builder.keyManager(certificates(files.certificate()), content(files.key())).build();
    try {
      // Only building a channel validates the private key.
      Grpc.newChannelBuilder("localhost", credentials);
    } catch (RuntimeException e) {
      throw new IOException(
          "%s is not the key of the certificate in %s, or not in PKCS #8 form, which begins with -----BEGIN PRIVATE KEY-----"
              .formatted(files.key(), files.certificate()),
          e);
    }
    return credentials;
  }

  private static InputStream certificates(Path file) throws IOException {
    var content = content(file);
    try {
      if (!CertificateFactory.getInstance("X.509").generateCertificates(content).isEmpty()) {
        content.reset();
        return content;
      }
    } catch (CertificateException e) {
      // The failure is reported below.
    }
    throw new IOException(
        "%s holds no certificate in PEM form, which begins with -----BEGIN CERTIFICATE-----"
            .formatted(file));
  }

  private static ByteArrayInputStream content(Path file) throws IOException {
    try {
      return new ByteArrayInputStream(Files.readAllBytes(file));
    } catch (NoSuchFileException e) {
      throw new IOException("%s does not exist".formatted(file), e);
    }
  }
}
