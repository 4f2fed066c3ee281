package io.ringhold.operator.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// An application that keeps writing with the Go or Python client of a release, and remembers what
/// was acknowledged. It is the client's driver in a pod, as `clients/cases/README.md` describes it.
final class ReleasedClient implements AutoCloseable {
  private static final int ROUNDS_PER_STEP = 20;

  private final String name;
  private final Process driver;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> writing;
  private final List<String> acknowledged = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private final AtomicInteger goodRounds = new AtomicInteger();
  private int round;
  private int increments;
  private int incrementsInDoubt;

  /// @param name of its pod, and the prefix of its keys
  /// @param command that starts the driver in the image of `deploy/e2e-clients`
  ReleasedClient(TestCluster cluster, String release, String name, String command)
      throws IOException {
    this.name = name;
    var pod = cluster.client.resource(pod(release)).inNamespace(cluster.namespace);
    pod.create();
    pod.waitUntilReady(1, TimeUnit.MINUTES);
    String exec = "kubectl exec -i -n %s %s -- %s".formatted(cluster.namespace, name, command);
    driver =
        new ProcessBuilder(exec.split(" ")).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    assertThat(ask("use default " + name + "/")).isEqualTo("ok");
    writing = thread.scheduleWithFixedDelay(this::writeRound, 0, 100, TimeUnit.MILLISECONDS);
  }

  /// Without this, a client that had stopped working would lose nothing and pass.
  void awaitWrites() throws ExecutionException, InterruptedException {
    int enough = goodRounds.get() + ROUNDS_PER_STEP;
    await(name + " writes")
        .atMost(Duration.ofMinutes(1))
        .until(() -> writing.isDone() || goodRounds.get() >= enough);
    if (writing.isDone()) {
      writing.get();
    }
  }

  /// Ends the writes. Each acknowledged one must be there, and no increment may count twice.
  void requireNothingLost() throws ExecutionException, InterruptedException {
    awaitWrites();
    thread.close();
    System.out.printf("e2e: %s: %d rounds, and these errors: %s%n", name, round, errors);
    assertThat(errors).as(name).noneMatch(error -> error.startsWith("error refused"));
    assertThat(ask("scan").split("[\\[ \\]]")).as(name).containsAll(acknowledged);
    assertThat(Integer.parseInt(ask("get count")))
        .as(name)
        .isBetween(increments, increments + incrementsInDoubt);
  }

  private void writeRound() {
    int errorsBefore = errors.size();
    round++;
    if (succeeds("put single-%d %d".formatted(round, round))) {
      acknowledged.add("single-%d=%d".formatted(round, round));
    }
    List<String> pair = List.of("left-" + round + "=" + round, "right-" + round + "=" + round);
    if (succeeds("transact put:" + String.join(" put:", pair))) {
      acknowledged.addAll(pair);
    }
    if (succeeds("increment count 1")) {
      increments++;
    } else if (errors.getLast().startsWith("error indeterminate")) {
      incrementsInDoubt++;
    }
    if (errors.size() == errorsBefore) {
      goodRounds.incrementAndGet();
    }
  }

  private boolean succeeds(String command) {
    String answer = ask(command);
    if (answer.startsWith("error ")) {
      errors.add(answer + " for " + command);
      return false;
    }
    return true;
  }

  private String ask(String command) {
    try {
      driver.outputWriter(UTF_8).append(command).append('\n').flush();
      return requireNonNull(
          driver.inputReader(UTF_8).readLine(), name + " has ended at: " + command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String pod(String release) {
    return """
    apiVersion: v1
    kind: Pod
    metadata: {name: %s}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: driver
        image: %s:%s
        command: [python, -c, "import signal; signal.pause()"]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        env:
        - {name: RINGHOLD_ENDPOINTS, value: "%4$s:7400"}
        - {name: RINGHOLD_CACERT, value: /tls/ca.crt}
        - {name: RINGHOLD_CERT, value: /tls/tls.crt}
        - {name: RINGHOLD_CERT_KEY, value: /tls/tls.key}
        volumeMounts: [{name: tls, mountPath: /tls}]
      volumes: [{name: tls, secret: {secretName: %4$s-admin}}]
    """
        .formatted(name, TestCluster.image("clients"), release, TestCluster.NAME);
  }

  @Override
  public void close() {
    driver.destroy();
    thread.close();
  }
}
