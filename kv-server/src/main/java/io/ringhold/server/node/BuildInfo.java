package io.ringhold.server.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/// The version and feature level of this server binary.
///
/// @param featureLevel the highest level that it supports; a cluster uses the lowest of its nodes
public record BuildInfo(String version, int featureLevel) {
  private static final BuildInfo CURRENT = read();

  public static BuildInfo current() {
    return CURRENT;
  }

  private static BuildInfo read() {
    try (InputStream in =
        Objects.requireNonNull(BuildInfo.class.getResourceAsStream("/ringhold-build.properties"))) {
      Properties properties = new Properties();
      properties.load(in);
      return new BuildInfo(
          properties.getProperty("version"),
          Integer.parseInt(properties.getProperty("feature-level")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
