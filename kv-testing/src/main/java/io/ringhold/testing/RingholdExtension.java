package io.ringhold.testing;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Starts an empty node for JUnit tests, and removes it afterwards. It runs the `kv` that the
/// variable `KV` names, or the one on the `PATH`.
///
/// ```java
/// @RegisterExtension static final RingholdExtension NODE = new RingholdExtension();
/// ```
///
/// In a static field, the tests of a class share one node. In an instance field, each has its own,
/// unless the class has `@TestInstance(PER_CLASS)`.
public final class RingholdExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  // Classes and tests that have begun and not ended. They nest, and may run side by side.
  private final Set<String> users = new HashSet<>();
  private @Nullable LocalNode node;

  /// Starts nothing until JUnit calls it.
  public RingholdExtension() {}

  /// The `host:port` that clients connect to.
  public synchronized String endpoint() {
    if (node == null) {
      throw new IllegalStateException(
          "the node is not running. Mark the field with @RegisterExtension, and call endpoint() in a test or in @BeforeEach; with a static field also in @BeforeAll");
    }
    return node.endpoint();
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    enter(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    enter(context);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    leave(context);
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    leave(context);
  }

  private synchronized void enter(ExtensionContext context) throws IOException {
    users.add(context.getUniqueId());
    if (node == null) {
      node = LocalNode.start(System.getenv(), Path.of(System.getProperty("java.io.tmpdir")));
      Features.await(node.endpoint());
    }
  }

  private synchronized void leave(ExtensionContext context) throws IOException {
    users.remove(context.getUniqueId());
    if (users.isEmpty() && node != null) {
      LocalNode unused = node;
      node = null;
      unused.close();
    }
  }
}
