package io.ringhold.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.runtime.ApplicationLifecycleManager;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ProcessExitTest {
  @Test
  void sigtermGivesQuarkusExitCodeEvenIfTheMainThreadIsLate() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                LateMain.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      assertThat(process.inputReader().lines().anyMatch("started"::equals)).isTrue();
      process.destroy();

      assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  /// Acts as Quarkus' main thread does when it is not scheduled for a while after the shutdown.
  static final class LateMain {
    public static void main(String[] arguments) throws InterruptedException {
      var isStopping = new CountDownLatch(1);
      Runtime.getRuntime().addShutdownHook(new Thread(isStopping::countDown));
      ProcessExit.install();
      System.out.println("started");
      isStopping.await();
      TimeUnit.MILLISECONDS.sleep(500);
      ApplicationLifecycleManager.getDefaultExitCodeHandler().accept(0, null);
    }
  }
}
