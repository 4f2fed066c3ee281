package io.ringhold.server.tls;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ringhold.server.access.Identity;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.time.PeriodicRunner;
import io.ringhold.server.time.Timing;
import io.ringhold.server.tls.TlsMaterial.Unusable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/// The node's TLS certificate, key and trusted CAs. They come from a directory that has the form of
/// a Kubernetes TLS Secret: `tls.crt`, `tls.key` and `ca.crt`, all PEM. The files may be replaced
/// at any time: new connections use the new ones, and existing connections go on.
///
/// A node of the cluster `orders` has a certificate with the URI `ringhold://orders/node` among its
/// subject alternative names. Nodes know each other by it, and not by addresses, which may go over
/// to others.
public final class Certificates {
  private static final Logger LOG = System.getLogger(Certificates.class.getName());

  /// The type of a URI among the subject alternative names, see RFC 5280.
  private static final Integer URI = 6;

  private final Path directory;
  private final PlaintextPolicy plaintext;

  /// The key under which a TLS session caches the identity of its peer.
  private static final String IDENTITY = "ringhold.identity";

  /// The prefix of the URIs in this cluster's certificates: `ringhold://CLUSTER/`.
  private final String uriPrefix;

  private final String nodeUri;
  private final AdvancedTlsX509KeyManager own = new AdvancedTlsX509KeyManager();
  private final AdvancedTlsX509TrustManager anyone;
  private final AdvancedTlsX509TrustManager nodes;
  private final PeriodicRunner rereading =
      new PeriodicRunner(Thread.ofPlatform().daemon().name("certificates"));
  private volatile TlsMaterial current;
  private String complaint = "";
  private Runnable onChange = () -> {};
  private boolean isChangeUntold;
  private final TlsMaterial first;

  /// @param cluster the cluster's name
  /// @throws StartRefused if the files cannot be used
  public Certificates(Path directory, String cluster, PlaintextPolicy plaintext, Timing timing)
      throws StartRefused {
    this.plaintext = plaintext;
    this.directory = directory;
    this.uriPrefix = "ringhold://" + cluster + "/";
    this.nodeUri = uriPrefix + "node";
    try {
      anyone = trust(AdvancedTlsX509TrustManager.newBuilder());
      nodes =
          trust(
              AdvancedTlsX509TrustManager.newBuilder()
                  .setSslSocketAndEnginePeerVerifier(new NodesOnly()));
      current = read();
      first = current;
      use(current);
    } catch (Unusable e) {
      throw refused(e);
    } catch (GeneralSecurityException | IOException e) {
      throw new StartRefused(
          "ringhold.tls-dir: the certificates cannot be used: " + Causes.message(e));
    }
    if (acceptsPlaintext()) {
      LOG.log(
          Level.WARNING,
          "callers without TLS can still read and change everything; remove ringhold.plaintext when all nodes and clients use TLS");
    }
    rereading.every(timing.reloadPeriod(), this::reread);
  }

  public static void requireUsable(Path directory) throws StartRefused {
    try {
      var _ = TlsMaterial.read(directory);
    } catch (Unusable e) {
      throw refused(e);
    }
  }

  private TlsMaterial read() throws Unusable, CertificateException {
    TlsMaterial read = TlsMaterial.read(directory);
    X509Certificate own = read.chain().getFirst();
    if (!isNode(own)) {
      throw new Unusable(
          "the certificate in %s is not for a node of this cluster: it needs the URI %s among its subject alternative names"
              .formatted(directory.resolve(TlsMaterial.CERTIFICATE), nodeUri));
    }
    if (read.revokes(own)) {
      throw new Unusable(
          "%s revokes this node's own certificate. Give the node a new certificate with a new key first"
              .formatted(directory.resolve(TlsMaterial.REVOKED)));
    }
    own.checkValidity();
    return read;
  }

  private static StartRefused refused(Unusable e) {
    return new StartRefused("ringhold.tls-dir: " + e.getMessage());
  }

  private static AdvancedTlsX509TrustManager trust(AdvancedTlsX509TrustManager.Builder builder)
      throws CertificateException {
    // Nodes are identified by the URI in their certificate, not by their host name.
    return builder.setVerification(Verification.CERTIFICATE_ONLY_VERIFICATION).build();
  }

  private void use(TlsMaterial material) throws GeneralSecurityException, IOException {
    X509Certificate[] authorities = material.authorities().toArray(X509Certificate[]::new);
    anyone.updateTrustCredentials(authorities);
    nodes.updateTrustCredentials(authorities);
    own.updateIdentityCredentials(material.chain().toArray(X509Certificate[]::new), material.key());
  }

  /// Sets the action that reloads the web ports when the files change. It is retried if it throws.
  public synchronized void onChange(Runnable action) {
    onChange = action;
    isChangeUntold |= !current.equals(first); // the ports may have read the files before a change
  }

  synchronized void reread() {
    try {
      TlsMaterial read = read();
      if (!read.text().equals(current.text())) {
        use(read);
        // This precedes the action, which may fail or hang: a revocation must not wait for it.
        current = read;
        isChangeUntold = true;
      }
      if (isChangeUntold) {
        onChange.run();
        isChangeUntold = false;
        LOG.log(Level.INFO, "new connections use the {0}", current);
      }
      complaint = "";
    } catch (Unusable | GeneralSecurityException | IOException | RuntimeException e) {
      String why = String.valueOf(e.getMessage());
      if (!why.equals(complaint)) { // once, not every few seconds
        complaint = why;
        LOG.log(Level.WARNING, "{0}; the node goes on with the {1}", why, current);
      }
    }
  }

  /// Returns the earliest expiry time of the node's certificate and of the CAs that it depends on.
  public Instant expiry() {
    TlsMaterial now = current;
    return TlsMaterial.expiry(now.chain(), now.authorities());
  }

  public boolean acceptsPlaintext() {
    return plaintext != PlaintextPolicy.REFUSE;
  }

  public boolean connectsWithTls() {
    return plaintext != PlaintextPolicy.SEND;
  }

  public X509ExtendedKeyManager own() {
    return own;
  }

  /// Returns the TLS context of the gRPC server. Callers may connect with or without a certificate.
  public SslContext forClients() {
    return context(
        SslContextBuilder.forServer(own).trustManager(anyone).clientAuth(ClientAuth.OPTIONAL));
  }

  /// Returns the client TLS context for connections to other nodes.
  public SslContext forNodes() {
    return context(SslContextBuilder.forClient().keyManager(own).trustManager(nodes));
  }

  private static SslContext context(SslContextBuilder builder) {
    try {
      return GrpcSslContexts.configure(builder, SslProvider.JDK).protocols("TLSv1.3").build();
    } catch (SSLException e) {
      throw new IllegalStateException("this JVM cannot speak TLS 1.3", e);
    }
  }

  /// Returns a trust manager that accepts only the nodes of this cluster.
  public X509ExtendedTrustManager nodes() {
    return nodes;
  }

  /// Returns the peer's identity from the URI in its certificate: `ringhold://CLUSTER/node`,
  /// `ringhold://CLUSTER/admin` or `ringhold://CLUSTER/user/NAME`. Without one it is anonymous.
  ///
  /// @return empty if the certificate is revoked, even after the connection was made
  public Optional<Identity> identity(SSLSession connection) {
    TlsMaterial now = current;
    if (connection.getValue(IDENTITY) instanceof Known known && known.files().equals(now)) {
      return known.identity();
    }
    Optional<Identity> identity;
    try {
      X509Certificate shown = (X509Certificate) connection.getPeerCertificates()[0];
      identity = now.revokes(shown) ? Optional.empty() : Optional.of(identity(shown));
    } catch (SSLPeerUnverifiedException | CertificateException _) {
      identity = Optional.of(Identity.ANONYMOUS);
    }
    connection.putValue(IDENTITY, new Known(now, identity));
    return identity;
  }

  private record Known(TlsMaterial files, Optional<Identity> identity) {}

  private Identity identity(X509Certificate certificate) throws CertificateException {
    for (String uri : uris(certificate)) {
      if (uri.equals(nodeUri)) {
        return Identity.NODE;
      }
      if (uri.equals(uriPrefix + "admin")) {
        return Identity.ADMIN;
      }
      if (uri.startsWith(uriPrefix + "user/")) {
        return Identity.user(uri.substring((uriPrefix + "user/").length()));
      }
    }
    return Identity.ANONYMOUS;
  }

  private boolean isNode(X509Certificate certificate) throws CertificateException {
    return uris(certificate).contains(nodeUri);
  }

  private static List<String> uris(X509Certificate certificate) throws CertificateException {
    var names = certificate.getSubjectAlternativeNames();
    return names == null
        ? List.of()
        : names.stream()
            .filter(name -> name.getFirst().equals(URI))
            .map(name -> String.valueOf(name.get(1)))
            .toList();
  }

  private final class NodesOnly implements SslSocketAndEnginePeerVerifier {
    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String authType, Socket socket)
        throws CertificateException {
      require(chain);
    }

    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String authType, SSLEngine engine)
        throws CertificateException {
      require(chain);
    }

    private void require(X509Certificate[] chain) throws CertificateException {
      if (current.revokes(chain[0])) {
        throw new CertificateException(
            "the certificate of %s is revoked".formatted(chain[0].getSubjectX500Principal()));
      }
      if (!isNode(chain[0])) {
        throw new CertificateException(
            "%s is no node of this cluster: %s is not among its names"
                .formatted(chain[0].getSubjectX500Principal(), nodeUri));
      }
    }
  }
}
