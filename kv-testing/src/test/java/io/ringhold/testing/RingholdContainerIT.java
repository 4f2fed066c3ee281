package io.ringhold.testing;

import io.ringhold.fixtures.NewNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Only on request: Testcontainers takes any engine that it finds, and pulls images.
@EnabledIfSystemProperty(named = "ringhold.image", matches = ".+")
class RingholdContainerIT {
  @Test
  void twoContainersAreUsableAndShareNothing() {
    String image = System.getProperty("ringhold.image");
    try (var one = new RingholdContainer(image);
        var other = new RingholdContainer(image)) {
      one.start();
      NewNode.assertEmptyAndUsable(one.endpoint());
      other.start();
      NewNode.assertEmptyAndUsable(other.endpoint());
    }
  }
}
