package io.ringhold.server.boot;

import io.ringhold.server.disk.StartRefused;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.Priorities;
import jakarta.annotation.Priority;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns off Quarkus' expression expansion for paths and names that come from environment variables
/// and system properties. It would replace `${x}` in them, and turn `$$` into `$`.
@Priority(Priorities.LIBRARY + 250) // below the interceptor that replaces
public final class LiteralConfigValues implements ConfigSourceInterceptor {
  private static final long serialVersionUID = 1L;
  private static final Pattern PATHS_AND_NAMES =
      Pattern.compile("ringhold\\.(.*-dir|cluster|node|zone|machine)");

  /// The replacement character, which Java uses for bytes that it cannot decode in its locale.
  private static final char UNDECODABLE = 0xfffd;

  @Override
  public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
    ConfigValue found = context.proceed(name);
    return found != null
            && found.getValue() != null
            && found.getConfigSourceOrdinal() >= EnvConfigSource.ORDINAL
            && PATHS_AND_NAMES.matcher(name).matches()
        ? found.withValue(escaped(found.getValue()))
        : found;
  }

  /// Escapes a text so that Quarkus' expression expansion turns it back into the same text.
  static String escaped(String text) {
    return text.replace("$", "\\$");
  }

  /// @throws StartRefused if the locale's character set cannot represent `text` as a path
  static Path path(String setting, String text) throws StartRefused {
    try {
      if (text.indexOf(UNDECODABLE) < 0) {
        return Path.of(text);
      }
    } catch (InvalidPathException _) {
      // The exception below reports it.
    }
    throw new StartRefused(
        "%s is '%s', which is no path in %s, the character set of this locale. Start the node with LC_ALL=C.UTF-8, and give it a path in UTF-8"
            .formatted(setting, text, System.getProperty("native.encoding")));
  }
}
