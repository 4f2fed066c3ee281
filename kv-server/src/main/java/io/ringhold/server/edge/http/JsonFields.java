package io.ringhold.server.edge.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads and validates the fields of a JSON object in an HTTP request body.
record JsonFields(Map<String, JsonText> members) {
  private static final String BASE64 = "_base64";

  static JsonFields of(JsonText json, String what, String... known) {
    Map<String, JsonText> members = json.distinctMembers();
    Optional<String> unknown =
        members.keySet().stream().filter(name -> !List.of(known).contains(name)).findFirst();
    if (json.kind() != JsonText.Kind.OBJECT || unknown.isPresent()) {
      String found =
          unknown
              .map("has '%.40s'"::formatted)
              .orElse("is a JSON " + json.kind().name().toLowerCase(Locale.ROOT));
      throw HttpErrors.invalid(
          "%s must be an object with no other members than %s, but %s"
              .formatted(what, String.join(", ", known), found));
    }
    return new JsonFields(members);
  }

  Optional<JsonText> get(String name, JsonText.Kind kind) {
    JsonText member = members.get(name);
    if (member != null && member.kind() != kind) {
      throw HttpErrors.invalid(
          "'%s' must be a JSON %s".formatted(name, kind.name().toLowerCase(Locale.ROOT)));
    }
    return Optional.ofNullable(member);
  }

  List<JsonText> list(String name) {
    return get(name, JsonText.Kind.ARRAY).map(JsonText::elements).orElse(List.of());
  }

  String text(String name) {
    return get(name, JsonText.Kind.STRING).map(string -> unicode(string, name)).orElse("");
  }

  /// Like [#text], but refuses an empty string, which is usually a variable that was not set.
  String name(String name) {
    String text = text(name);
    if (text.isEmpty() && members.containsKey(name)) {
      throw HttpErrors.invalid(
          "'%s' is empty; nothing was done. Give it a value, or leave it out".formatted(name));
    }
    return text;
  }

  /// Returns a JSON string's text. It refuses half of a surrogate pair, which UTF-8 cannot encode.
  static String unicode(JsonText string, String name) {
    String text = string.string();
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw HttpErrors.invalid("'%s' is not valid Unicode".formatted(name));
    }
    return text;
  }

  boolean flag(String name) {
    return get(name, JsonText.Kind.BOOLEAN).map(JsonText::toString).orElse("").equals("true");
  }

  /// Returns the value of a flag, or null if the request leaves the choice to the node.
  @Nullable Boolean choice(String name) {
    return members.containsKey(name) ? flag(name) : null;
  }

  /// Returns the value of a field that must be a positive integer, or 0 if the field is missing.
  long positive(String name) {
    JsonText number = members.get(name);
    if (number != null && !number.toString().matches("[1-9]\\d{0,17}")) {
      throw HttpErrors.invalid("'%s' must be a whole number above 0".formatted(name));
    }
    return number == null ? 0 : Long.parseLong(number.toString());
  }

  long number(String name) {
    try {
      return Long.parseLong(String.valueOf(members.get(name)));
    } catch (NumberFormatException _) {
      throw HttpErrors.invalid("'%s' must be a whole number of 64 bits".formatted(name));
    }
  }

  long requiredPositive(String name) {
    if (!members.containsKey(name)) {
      throw HttpErrors.invalid("'%s' is missing".formatted(name));
    }
    return positive(name);
  }

  /// Returns the string field `name` as UTF-8, or `name_base64` decoded. Exactly one must exist.
  Bytes bytes(String name) {
    String given = plainOrEncoded(name);
    return decoded(text(given), given);
  }

  /// Like [#bytes], but if the field `name` is not a string, returns its JSON text.
  Bytes value(String name) {
    return members.get(name) instanceof JsonText json
            && json.kind() != JsonText.Kind.STRING
            && !members.containsKey(name + BASE64)
        ? json.bytes()
        : bytes(name);
  }

  /// Returns the strings of the array `name` as UTF-8, or those of `name_base64` decoded.
  List<Bytes> listOfBytes(String name) {
    String given = plainOrEncoded(name);
    List<JsonText> strings = list(given);
    if (strings.stream().anyMatch(one -> one.kind() != JsonText.Kind.STRING)) {
      throw HttpErrors.invalid("each of '%s' must be a JSON string".formatted(given));
    }
    return strings.stream().map(one -> decoded(unicode(one, given), given)).toList();
  }

  private String plainOrEncoded(String name) {
    String encoded = name + BASE64;
    if (members.containsKey(name) == members.containsKey(encoded)) {
      throw HttpErrors.invalid("give either '%s' or '%s'".formatted(name, encoded));
    }
    return members.containsKey(name) ? name : encoded;
  }

  private static Bytes decoded(String text, String name) {
    try {
      return name.endsWith(BASE64)
          ? Bytes.wrap(Base64.getDecoder().decode(text))
          : Bytes.utf8(text);
    } catch (IllegalArgumentException _) {
      throw HttpErrors.invalid("'%s' is not Base64".formatted(name));
    }
  }
}
