package io.ringhold.cli.lock;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The variables with which the user called `kv`. Those of this process differ: the launcher and
/// its shell set some and drop others, and Java replaces bytes that are no text. So the launcher
/// saves them first, in the base64 of `NAME=value\0...`.
public final class CallerEnvironment {
  private CallerEnvironment() {}

  /// Returns the environment in which the user ran `kv`, plus `added`, as `NAME=value` entries.
  ///
  /// @param own this process's variables, which are used if no launcher has saved the user's
  public static List<byte[]> with(Map<String, String> added, Map<String, String> own)
      throws IOException {
    String saved = System.getProperty("ringhold.environment");
    Stream<byte[]> variables =
        saved == null
            ? own.entrySet().stream().map(each -> variable(each.getKey(), each.getValue()))
            : decoded(Files.readAllBytes(Path.of(saved)));
    return Stream.concat(
            variables.filter(
                each -> !added.containsKey(new String(each, ISO_8859_1).split("=", 2)[0])),
            added.entrySet().stream().map(each -> variable(each.getKey(), each.getValue())))
        .toList();
  }

  private static byte[] variable(String name, String value) {
    return (name + "=" + value).getBytes(UTF_8);
  }

  private static Stream<byte[]> decoded(byte[] base64) {
    return Stream.of(new String(Base64.getMimeDecoder().decode(base64), ISO_8859_1).split("\0", -1))
        .filter(each -> !each.isEmpty())
        .map(each -> each.getBytes(ISO_8859_1));
  }
}
