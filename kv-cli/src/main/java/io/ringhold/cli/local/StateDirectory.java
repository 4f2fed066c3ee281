package io.ringhold.cli.local;

import java.nio.file.Path;
import java.util.Map;

/// Where `kv` keeps what it remembers for this user.
public final class StateDirectory {
  private StateDirectory() {}

  public static Path of(Map<String, String> environment) {
    String state = environment.getOrDefault("XDG_STATE_HOME", "");
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    return state.isEmpty() ? Path.of(home, ".local/state/ringhold") : Path.of(state, "ringhold");
  }
}
