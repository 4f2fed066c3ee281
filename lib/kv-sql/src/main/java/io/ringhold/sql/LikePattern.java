package io.ringhold.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringhold.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.stream.IntStream;

/// Matches text against an SQL LIKE pattern. A regular expression could run for hours instead.
final class LikePattern {
  private static final int BYTES_MAX = 256;
  private static final int ANY_TEXT = -1;
  private static final int ANY_CHARACTER = -2;
  private static final int END = -3;

  /// The compiled pattern: literal bytes and negative wildcard codes, followed by `END`.
  private final int[] parts;

  /// @param escape the character that makes the next one literal; empty if there is none
  LikePattern(Bytes pattern, Bytes escape) {
    parts = new int[pattern.length() + 1];
    int count = 0;
    for (int at = 0; at < pattern.length(); at++) {
      int behind = Math.min(at + escape.length(), pattern.length());
      if (behind > at && pattern.slice(at, behind).equals(escape)) {
        if (behind == pattern.length()) {
          throw SqlException.invalid(
              "a pattern of LIKE ends with its ESCAPE character. Write it twice to match the character itself");
        }
        at = behind;
        parts[count++] = pattern.at(at);
      } else {
        parts[count++] =
            switch (pattern.at(at)) {
              case '%' -> ANY_TEXT;
              case '_' -> ANY_CHARACTER;
              default -> pattern.at(at);
            };
      }
    }
    parts[count] = END;
  }

  /// Returns a pattern that has no ESCAPE as its author may have meant it: `_` stands for itself,
  /// and so does `\_`, as in other databases.
  static LikePattern withLiteralUnderscores(Bytes pattern) {
    String escaped =
        new String(pattern.array(), ISO_8859_1)
            .replace("\\_", "_")
            .replace("!", "!!")
            .replace("_", "!_");
    return new LikePattern(Bytes.wrap(escaped.getBytes(ISO_8859_1)), Bytes.utf8("!"));
  }

  /// Whether the pattern has a `_` that is not escaped.
  boolean hasAnyCharacter() {
    return IntStream.of(parts).anyMatch(part -> part == ANY_CHARACTER);
  }

  /// Returns the literal prefix with which every matching text begins.
  Bytes prefix() {
    var prefix = new ByteArrayOutputStream();
    IntStream.of(parts).takeWhile(part -> part >= 0).forEach(prefix::write);
    return Bytes.wrap(prefix.toByteArray());
  }

  void requireShort() {
    if (parts.length - 1 > BYTES_MAX) {
      throw SqlException.limit("a pattern of LIKE can have at most %d bytes".formatted(BYTES_MAX));
    }
  }

  boolean matches(Bytes text) {
    int inPattern = 0;
    int afterPercent = -1;
    int triedFrom = 0;
    for (int inText = 0; inText < text.length(); ) {
      int wanted = parts[inPattern];
      if (wanted == ANY_TEXT) {
        afterPercent = ++inPattern;
        triedFrom = inText;
      } else if (wanted == ANY_CHARACTER || wanted == text.at(inText)) {
        inText = wanted == ANY_CHARACTER ? nextCharacter(text, inText) : inText + 1;
        inPattern++;
      } else if (afterPercent >= 0) {
        triedFrom = nextCharacter(text, triedFrom);
        inText = triedFrom;
        inPattern = afterPercent;
      } else {
        return false;
      }
    }
    while (parts[inPattern] == ANY_TEXT) {
      inPattern++;
    }
    return parts[inPattern] == END;
  }

  private static int nextCharacter(Bytes utf8, int at) {
    int next = at + 1;
    while (next < utf8.length() && (utf8.at(next) & 0xc0) == 0x80) {
      next++;
    }
    return next;
  }
}
