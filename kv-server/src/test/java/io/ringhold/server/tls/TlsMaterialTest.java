package io.ringhold.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.util.CertificateUtils;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;

class TlsMaterialTest {
  /// The file has a node's certificate for 20 days, its authority for 10 days, the same authority
  /// for 30 days, and an unrelated one for a day.
  @Test
  void aCertificateExpiresWithItsOwnAuthorityAtTheLatest() throws Exception {
    try (var in = TlsMaterialTest.class.getResourceAsStream("/tls/expiry.pem")) {
      X509Certificate[] all = CertificateUtils.getX509Certificates(in);
      List<X509Certificate> node = List.of(all[0]);

      assertThat(TlsMaterial.expiry(node, List.of(all[1], all[3])))
          .isEqualTo(all[1].getNotAfter().toInstant());
      assertThat(TlsMaterial.expiry(node, List.of(all[1], all[2], all[3])))
          .isEqualTo(all[0].getNotAfter().toInstant());
    }
  }
}
