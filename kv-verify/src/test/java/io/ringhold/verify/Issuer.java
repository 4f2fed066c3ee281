package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/// Signs tokens, as Kubernetes does for service accounts.
final class Issuer {
  private static final Base64.Encoder URL = Base64.getUrlEncoder().withoutPadding();

  private final KeyPair keys;

  Issuer() {
    try {
      var generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      keys = generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// For `issuers.json`.
  String file() {
    return """
    {"issuers": [{"issuer": "test", "audience": "verify", "keys": {"keys": [{"kty": "RSA", "kid": "1", "e": "AQAB", "n": "%s"}]}}]}
    """
        .formatted(
            URL.encodeToString(((RSAPublicKey) keys.getPublic()).getModulus().toByteArray()));
  }

  String token(String user, String audience, Duration left) throws GeneralSecurityException {
    String signed =
        json("{'alg':'RS256','kid':'1'}")
            + "."
            + json(
                "{'iss':'test','sub':'%s','aud':'%s','exp':%d}"
                    .formatted(user, audience, Instant.now().plus(left).getEpochSecond()));
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(keys.getPrivate());
    signature.update(signed.getBytes(UTF_8));
    return signed + "." + URL.encodeToString(signature.sign());
  }

  static String unsigned(String token) {
    return json("{'alg':'none'}") + token.substring(token.indexOf('.'), token.lastIndexOf('.') + 1);
  }

  private static String json(String text) {
    return URL.encodeToString(text.replace('\'', '"').getBytes(UTF_8));
  }
}
