package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;

/// The part of `FuzzTest` that needs this package.
public final class PositionFuzz {
  private PositionFuzz() {}

  public static void read(String text) {
    var position = new WatchResumeToken("cluster/1");
    position.decode(text);
    assertThat(position.encode()).isEqualTo(text);
  }
}
