package io.ringhold.server.tokens;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.proc.BadJOSEException;
import io.ringhold.server.access.Identity;
import io.ringhold.server.time.Timing;
import io.ringhold.server.tokens.JwtIssuer.Verified;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Verifies bearer tokens (JWT) against the issuers in a file that may be replaced at any time:
///
/// ```json
/// {"issuers": [{
///   "issuer": "https://kubernetes.default.svc.cluster.local",
///   "audience": "ringhold",
///   "prefix": "",
///   "keys": {"keys": [{"kty": "RSA", "kid": "...", "n": "...", "e": "AQAB"}]}
/// }]}
/// ```
///
/// The keys are a JSON Web Key Set, as the issuer publishes it. So no node has to reach the issuer:
/// while that is down, tokens with known keys go on to work. The user is `prefix` and the token's
/// subject.
public final class TokenIssuers {
  private static final Logger LOG = System.getLogger(TokenIssuers.class.getName());

  /// How many verified tokens are cached, because a signature check is too slow for every call.
  private static final int REMEMBERED_MAX = 10_000;

  private final Optional<Path> file;
  private final long reloadPeriodMs;
  private final LongSupplier clockMs;
  private volatile Trusted trusted = new Trusted(List.of());
  private String text = "";
  private volatile long checkedAtMs;

  /// @param file the file that lists the issuers; if empty, no token is accepted
  public TokenIssuers(Optional<Path> file, Timing timing, LongSupplier clockMs) {
    this.reloadPeriodMs = timing.reloadPeriod().toMillis();
    this.file = file;
    this.clockMs = clockMs;
    reread();
  }

  /// @param verified the cache of the tokens that these issuers have verified
  private record Trusted(List<JwtIssuer> issuers, Map<String, Verified> verified) {
    Trusted(List<JwtIssuer> issuers) {
      this(issuers, new ConcurrentHashMap<>());
    }
  }

  /// Thrown if a token is not accepted. The message says why.
  public static final class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    Refused(String why) {
      super(why);
    }
  }

  /// Verifies a token, and returns the identity of its owner.
  public Identity identity(String token) throws Refused {
    long now = clockMs.getAsLong();
    // The clock may have been set back.
    if (Math.abs(now - checkedAtMs) >= reloadPeriodMs) {
      checkedAtMs = now;
      reread();
    }
    Trusted trusted = this.trusted;
    Verified known = trusted.verified().get(token);
    if (known == null || known.expiresAtMs() <= now) {
      known = verify(token, trusted.issuers());
      if (trusted.verified().size() >= REMEMBERED_MAX) {
        trusted.verified().clear();
      }
      trusted.verified().put(token, known);
    }
    return Identity.user(known.user());
  }

  private static Verified verify(String token, List<JwtIssuer> issuers) throws Refused {
    String why = "this cluster accepts no tokens: issuers.json is missing or names no issuer";
    for (JwtIssuer issuer : issuers) {
      try {
        return issuer.verify(token);
      } catch (ParseException | BadJOSEException | JOSEException e) {
        why = String.valueOf(e.getMessage());
      } catch (RuntimeException _) {
        // The library throws these for a header with null in it.
        why = "it is not a well-formed JSON Web Token";
      }
    }
    throw new Refused(why);
  }

  private synchronized void reread() {
    if (file.isEmpty()) {
      return;
    }
    try {
      String now = Files.readString(file.get());
      if (!now.equals(text)) {
        text = now;
        trusted = new Trusted(JwtIssuer.read(now, clockMs));
      }
    } catch (NoSuchFileException _) {
      trusted = new Trusted(List.of());
      text = "";
    } catch (IOException | ParseException | RuntimeException e) {
      LOG.log(
          Level.WARNING, "{0} cannot be used, so the issuers stay as they are: {1}", file.get(), e);
    }
  }
}
