package io.ringhold.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.quarkus.runtime.ApplicationLifecycleManager;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ProcessExitTest {
  @ParameterizedTest
  @ValueSource(classes = {SignalledWhileRunning.class, SignalledWhileStarting.class})
  void theExitCodeAfterSigtermIsZero(Class<?> program) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                program.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      assertThat(process.inputReader().lines().anyMatch("waiting"::equals)).isTrue();
      process.destroy();

      assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  /// Acts as Quarkus' main thread does when it is not scheduled for a while after the shutdown.
  static final class SignalledWhileRunning {
    public static void main(String[] arguments) throws InterruptedException {
      var isStopping = new CountDownLatch(1);
      Runtime.getRuntime().addShutdownHook(new Thread(isStopping::countDown));
      ProcessExit.install();
      System.out.println("waiting");
      isStopping.await();
      TimeUnit.MILLISECONDS.sleep(500);
      ApplicationLifecycleManager.getDefaultExitCodeHandler().accept(0, null);
    }
  }

  /// Like Quarkus' hook, this one keeps the JVM alive while the start goes on.
  static final class SignalledWhileStarting {
    public static void main(String[] arguments) throws InterruptedException {
      var isStopping = new CountDownLatch(1);
      Thread main = Thread.currentThread();
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> {
                isStopping.countDown();
                Uninterruptibles.joinUninterruptibly(main);
              }));
      System.out.println("waiting");
      isStopping.await();
      ProcessExit.install();
    }
  }
}
