package io.ringhold.available;

/// Why a request was not carried out, and what the user can do about it.
public record Refusal(Kind kind, String reason, String remedy) {
  public enum Kind {
    UNSUPPORTED,
    LIMIT_EXCEEDED,
    /// The same request may succeed later.
    UNAVAILABLE
  }

  public static Refusal unavailable(String reason) {
    return new Refusal(Kind.UNAVAILABLE, reason, "try again, or ask for fewer replicas");
  }
}
