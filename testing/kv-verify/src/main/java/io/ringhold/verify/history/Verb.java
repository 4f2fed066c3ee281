package io.ringhold.verify.history;

import io.ringhold.client.Receipt;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A recorded increment, TTL, range or multi-key request on numbers under one key prefix (folder).
/// Numbers do not identify their writes, so these keys have their own checkers. The response is the
/// value of the outcome's only entry.
///
/// @param folder begins with [#PREFIX], and ends with a slash
/// @param keys the keys within the folder; for a request on a range, its prefix
/// @param number what is put or added, or the hours to live
public record Verb(Name name, String folder, List<String> keys, long number) implements Action {
  /// The prefix of all keys that a [Verb] uses. It sorts after the other workloads' keys, so that a
  /// full scan still returns those on the same pages.
  public static final String PREFIX = "verbs/";

  /// The prefix of the counter keys that all clients increment. Other verb keys have one client.
  public static final String SHARED = PREFIX + "shared/";

  /// The key names that a client uses under its prefix. They test the edges of a range on `a_`:
  /// keys in it, the key before it, one that `_` as a wildcard would match, and the first after it.
  public static final List<String> KEYS = List.of("a", "aX", "a_", "a_1", "a_2", "a`");

  public enum Name {
    SET,
    KEEP_TTL,
    SET_TTL,
    INCREMENT,
    DELETE_MANY,
    DELETE_RANGE,
    GET_MANY,
    GET_TTL,
    COUNT,
    SCAN_KEYS;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Verb {
    keys = List.copyOf(keys);
    if (keys.isEmpty()) {
      throw new IllegalArgumentException("a verb needs a key");
    }
  }

  /// Returns the full keys that this request may write. Each written key takes one shard version.
  public List<String> writes() {
    Stream<String> written =
        switch (name) {
          case SET, KEEP_TTL, SET_TTL, INCREMENT, DELETE_MANY -> keys.stream();
          case DELETE_RANGE -> KEYS.stream().filter(key -> key.startsWith(keys.getFirst()));
          case GET_MANY, GET_TTL, COUNT, SCAN_KEYS -> Stream.empty();
        };
    return written.map(folder::concat).toList();
  }

  public Outcome answered(Object answer) {
    return new Outcome.Ok(null, List.of(), entries(answer));
  }

  public Outcome answered(Object answer, Receipt receipt, long version) {
    return new Outcome.Ok(receipt, List.of(version), entries(answer));
  }

  private List<Outcome.Found> entries(Object answer) {
    return List.of(new Outcome.Found(folder, answer.toString(), 0));
  }

  public static String answer(Outcome.Ok ok) {
    return ok.entries().isEmpty() ? "" : ok.entries().getFirst().value();
  }

  /// Whether a range delete or set-TTL response ("0" or "false") says that no key was affected.
  public static boolean foundNothing(Outcome.Ok ok) {
    return answer(ok).equals("0") || answer(ok).equals("false");
  }
}
