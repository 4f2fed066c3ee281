package io.ringhold.verify;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/// Something that a test needs from the machine, such as a program or the rights of root.
public final class Prerequisite {
  private Prerequisite() {}

  /// Without it the test is skipped. In CI it fails, because nobody would read that it was skipped.
  public static void require(boolean isMet, String otherwise) {
    if (!isMet && Boolean.parseBoolean(System.getenv("CI"))) {
      fail("CI skips no test, and this one cannot run: " + otherwise);
    }
    assumeTrue(isMet, otherwise);
  }
}
