package io.ringhold.server.raft;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Each test of the class has a cluster of its own, and mostly waits for elections. So the build
/// runs several at once, in a JVM without the other tests. They must change nothing that is static.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("side-by-side")
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(SideBySide.OwnFailuresOnly.class)
public @interface SideBySide {
  /// Awaitility gives what any thread of the JVM throws to the test that began to wait last. That
  /// may be a thread of a node that another test is stopping.
  final class OwnFailuresOnly implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
      Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }
  }
}
