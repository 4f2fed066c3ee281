package io.ringhold.server.tokens;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.ringhold.server.access.Identity;
import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenIssuersTest {
  private static final String ISSUER = "https://kubernetes.default.svc";
  private static final String SUBJECT = "system:serviceaccount:shop:orders";
  private static final Duration HOUR = Duration.ofHours(1);

  /// So long after its end a token is still taken.
  private static final Duration CLOCKS_DIFFER = Duration.ofSeconds(61);

  @TempDir Path directory;

  private Path file;
  private ECKey key;
  private long nowMs;
  private TokenIssuers issuers;

  @BeforeEach
  void anIssuer() throws Exception {
    file = directory.resolve("issuers.json");
    key = key("1");
    believe("", key);
    nowMs = System.currentTimeMillis();
    issuers = new TokenIssuers(Optional.of(file), Timing.PRODUCTION, () -> nowMs);
  }

  private static ECKey key(String id) throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
  }

  private void believe(String prefix, ECKey... keys) throws IOException {
    Files.writeString(
        file,
        """
        {"issuers": [{"issuer": "%s", "audience": "ringhold", "prefix": "%s", "keys": %s}]}
        """
            .formatted(ISSUER, prefix, new JWKSet(List.of(keys)).toString(true)));
  }

  private static JWTClaimsSet.Builder claims(Duration left) {
    return new JWTClaimsSet.Builder()
        .issuer(ISSUER)
        .audience("ringhold")
        .subject(SUBJECT)
        .expirationTime(date(Instant.now().plus(left)));
  }

  @SuppressWarnings("JavaUtilDate") // the library's own
  private static Date date(Instant time) {
    return Date.from(time);
  }

  private static String signed(ECKey key, JWTClaimsSet.Builder claims) throws JOSEException {
    return signed(key, new JWSHeader.Builder(JWSAlgorithm.ES256), claims);
  }

  private String ofType(String type) throws JOSEException {
    return signed(
        key,
        new JWSHeader.Builder(JWSAlgorithm.ES256).type(new JOSEObjectType(type)),
        claims(HOUR));
  }

  private static String signed(ECKey key, JWSHeader.Builder header, JWTClaimsSet.Builder claims)
      throws JOSEException {
    SignedJWT token = new SignedJWT(header.keyID(key.getKeyID()).build(), claims.build());
    token.sign(new ECDSASigner(key));
    return token.serialize();
  }

  private void assertRefused(String token) {
    assertThatThrownBy(() -> issuers.identity(token)).isInstanceOf(TokenIssuers.Refused.class);
  }

  @Test
  void theTokenOfAServiceAccountSaysWhoItIs() throws Exception {
    assertThat(issuers.identity(signed(key, claims(HOUR)))).isEqualTo(Identity.user(SUBJECT));
    believe("k8s/", key);
    nowMs += 10_000;
    assertThat(issuers.identity(signed(key, claims(HOUR))))
        .isEqualTo(Identity.user("k8s/" + SUBJECT));
  }

  @Test
  void accessTokensAreTakenButNoTokensForOtherPurposes() throws Exception {
    for (String type :
        List.of("JWT", "application/jwt", "at+jwt", "at+JWT", "application/at+jwt")) {
      assertThat(issuers.identity(ofType(type))).isEqualTo(Identity.user(SUBJECT));
    }
    assertRefused(ofType("logout+jwt"));
  }

  @Test
  void allOthersAreRefused() throws Exception {
    assertRefused("");
    assertRefused("a.b.c");
    assertRefused(new PlainJWT(claims(HOUR).build()).serialize());
    assertRefused(signed(key, claims(HOUR.negated())));
    assertRefused(signed(key, claims(HOUR).audience("another")));
    assertRefused(signed(key, claims(HOUR).issuer("https://another")));
    assertRefused(signed(key, claims(HOUR).subject(null)));
    assertRefused(signed(key, claims(HOUR).expirationTime(null)));
    assertRefused(signed(key("1"), claims(HOUR)));
    String token = signed(key, claims(HOUR));
    assertRefused(token.substring(0, token.length() - 8) + "AAAAAAAA");
    // The public key, which everybody has, as if it were a shared secret.
    SignedJWT confused =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("1").build(), claims(HOUR).build());
    confused.sign(new MACSigner(key.toPublicJWK().toJSONString()));
    assertRefused(confused.serialize());
  }

  @Test
  void aTokenEndsWhenItExpiresThoughItWasSeenBefore() throws Exception {
    String token = signed(key, claims(HOUR));
    issuers.identity(token);
    nowMs += HOUR.toMillis() + CLOCKS_DIFFER.toMillis();
    assertRefused(token);
  }

  /// Nobody asks the issuer, which may be down.
  @Test
  void keysAreReplacedWhileTheNodeRuns() throws Exception {
    ECKey next = key("2");
    String old = signed(key, claims(HOUR));
    issuers.identity(old);
    assertRefused(signed(next, claims(HOUR)));
    believe("", key, next);
    nowMs += 10_000;
    issuers.identity(signed(next, claims(HOUR)));
    issuers.identity(old);
    Files.writeString(file, "{");
    nowMs += 10_000;
    issuers.identity(old);
    believe("", next);
    nowMs += 10_000;
    assertRefused(old);
    Files.delete(file);
    nowMs += 10_000;
    assertRefused(signed(next, claims(HOUR)));
  }
}
