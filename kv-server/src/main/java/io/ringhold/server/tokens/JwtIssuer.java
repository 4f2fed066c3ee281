package io.ringhold.server.tokens;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import java.text.ParseException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/// One trusted issuer of JSON Web Tokens. It verifies their signatures and claims.
final class JwtIssuer {
  private static final Set<JWSAlgorithm> ALGORITHMS =
      Set.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512);

  private final String prefix;
  private final DefaultJWTProcessor<SecurityContext> verifier = new DefaultJWTProcessor<>();

  private JwtIssuer(
      String issuer, String audience, String prefix, JWKSet keys, LongSupplier clockMs) {
    this.prefix = prefix;
    // Access tokens (RFC 9068) and plain ones, but none that is typed for another purpose.
    verifier.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT,
            new JOSEObjectType("application/jwt"),
            new JOSEObjectType("at+jwt"),
            new JOSEObjectType("application/at+jwt"),
            null));
    verifier.setJWSKeySelector(
        new JWSVerificationKeySelector<>(ALGORITHMS, new ImmutableJWKSet<>(keys)));
    JWTClaimsSet exact = new JWTClaimsSet.Builder().issuer(issuer).build();
    verifier.setJWTClaimsSetVerifier(
        new DefaultJWTClaimsVerifier<>(audience, exact, Set.of("sub", "exp")) {
          @Override
          @SuppressWarnings("JavaUtilDate") // the library's own
          protected Date currentTime() {
            return Date.from(Instant.ofEpochMilli(clockMs.getAsLong()));
          }
        });
  }

  /// @param text the JSON that [TokenIssuers] describes
  static List<JwtIssuer> read(String text, LongSupplier clockMs) throws ParseException {
    List<JwtIssuer> issuers = new ArrayList<>();
    for (Map<String, Object> one :
        JSONObjectUtils.getJSONObjectArray(JSONObjectUtils.parse(text), "issuers")) {
      String prefix = JSONObjectUtils.getString(one, "prefix");
      issuers.add(
          new JwtIssuer(
              required(one, "issuer"),
              required(one, "audience"),
              prefix == null ? "" : prefix,
              JWKSet.parse(JSONObjectUtils.getJSONObject(one, "keys")),
              clockMs));
    }
    return List.copyOf(issuers);
  }

  private static String required(Map<String, Object> issuer, String field) throws ParseException {
    String value = JSONObjectUtils.getString(issuer, field);
    if (value == null || value.isBlank()) {
      throw new ParseException("an issuer without '" + field + "'", 0);
    }
    return value;
  }

  /// The user that a verified token names, and the token's expiry time.
  record Verified(String user, long expiresAtMs) {}

  /// @throws BadJOSEException if the token has expired, or has a wrong signature, issuer or
  ///   audience
  Verified verify(String token) throws ParseException, BadJOSEException, JOSEException {
    JWTClaimsSet claims = verifier.process(token, null);
    return new Verified(
        prefix + claims.getSubject(), claims.getExpirationTime().toInstant().toEpochMilli());
  }
}
