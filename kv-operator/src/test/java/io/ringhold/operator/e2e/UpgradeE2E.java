package io.ringhold.operator.e2e;

import static io.ringhold.operator.e2e.Programs.run;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.RestoreFrom;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What docs/operate/upgrades.md tells users to do on Kubernetes, beginning with a release.
@EnabledIfEnvironmentVariable(
    named = "RINGHOLD_E2E_RELEASES",
    matches = "(?s).+",
    disabledReason = "it needs E2E_S3, and Linux to build the images of the release")
final class UpgradeE2E {
  private static final long SEED = Long.getLong("ringhold.seed", System.nanoTime());
  private static final String TODAYS_CHART = "../helm/kv-operator";
  private static final Path BUILD_PROPERTIES =
      Path.of("../kv-server/src/main/resources/ringhold-build.properties");

  /// The keys of `kv verify` are left out, because it writes until the end, and some of them
  /// expire.
  private static final List<String> COMPARED_PREFIXES = List.of("pkg/", "go/", "python/");

  /// Under the load of this test, a new JVM gets a fifth of a processor or less. So `kv` can spend
  /// its default timeout on loading classes, before it has connected.
  private static final String LONG_TIMEOUT = "--timeout 1m";

  /// @param tag the tag of the release's images
  /// @param chart the directory of its operator's Helm chart
  record Release(String tag, String chart) {}

  /// The hashes of the exports of [#COMPARED_PREFIXES] at some moment.
  private record Content(Instant moment, List<String> hashes) {}

  private final String repository = System.getenv("E2E_S3") + "/" + UUID.randomUUID();

  @AutoClose private final KubernetesClient client = new KubernetesClientBuilder().build();

  private static Stream<Release> releases() {
    return requireNonNull(System.getenv("RINGHOLD_E2E_RELEASES"))
        .lines()
        .map(line -> line.split(" ", 2))
        .map(words -> new Release(words[0], words[1]));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aReleasedClusterIsUpgradedUnderLoad(Release release, @TempDir Path files) throws Exception {
    assertThat(client.resources(KvCluster.class).inAnyNamespace().list().getItems())
        .as("clusters that would be deleted with their definition")
        .isEmpty();
    Path values =
        Files.writeString(files.resolve("values.json"), helm("get values kv-operator -o json"));
    try {
      installReleasedOperator(release, values);
      Content upgraded;
      try (var cluster = new TestCluster(client, "ringhold-upgrade")) {
        createReleased(cluster, release.tag());
        try {
          upgraded = upgradeUnderLoad(cluster, release.tag());
        } catch (AssertionError | Exception failure) {
          cluster.printLogs();
          throw failure;
        }
      }
      assertThat(restore(upgraded.moment())).isEqualTo(upgraded);
    } finally {
      // The other tests need the operator as deploy/e2e installs it.
      run("kubectl apply --server-side --force-conflicts -f ../crds");
      helm("upgrade --install kv-operator %s -f %s --wait".formatted(TODAYS_CHART, values));
    }
  }

  /// As by default, the chart brings the definitions. Nothing of today's may be left for it.
  private void installReleasedOperator(Release release, Path values)
      throws IOException, InterruptedException {
    // Helm 4's --wait can return while a deletion in the foreground goes on, and that deletion then
    // removes the next installation too. A plain uninstall removes the objects at once.
    helm("uninstall kv-operator");
    await("the operator's pods are gone")
        .atMost(Duration.ofMinutes(2))
        .until(() -> Operators.pods(client).isEmpty());
    Operators.takeLease(client);
    run("kubectl delete -f ../crds");
    helm(
        "install kv-operator %s -f %s --set crds.install=true,image.tag=%s --wait"
            .formatted(release.chart(), values, release.tag()));
  }

  private void createReleased(TestCluster cluster, String release) throws IOException {
    cluster.create(
        3,
        spec -> {
          spec.version = release;
          spec.tls = new KvClusterSpec.Tls();
        });
    cluster.awaitReady("created by " + release);
    cluster.createBackupSecret();
    client
        .resource(
            """
            apiVersion: ringhold.io/v1alpha1
            kind: KvBackupSchedule
            metadata: {name: nightly}
            spec:
              cluster: %s
              # Only the test starts backups, so it knows which version has made each.
              schedule: "0 0 29 2 *"
              mibPerSecond: 0
              repository: {url: "%s", secretName: backup}
            """
                .formatted(TestCluster.NAME, repository))
        .inNamespace(cluster.namespace)
        .create();
    cluster.loadWith("");
  }

  /// Returns the content at a moment after the upgrade, at which the only backup is the release's.
  private Content upgradeUnderLoad(TestCluster cluster, String release) throws Exception {
    Content upgraded;
    try (var go = new ReleasedClient(cluster, release, "go", "go-driver");
        var python =
            new ReleasedClient(
                cluster, release, "python", "python /clients/python_driver.py blocking")) {
      cluster.beginCheckingWithTls(SEED);
      runBackupJob(cluster, "create", release);
      go.awaitWrites();
      python.awaitWrites();

      upgradeOperator(cluster, release);
      cluster.edit(resource -> resource.getSpec().version = TestCluster.tag());
      cluster.awaitReady("the members are upgraded");
      assertThat(cluster.pods()).hasSize(3).allMatch(pod -> runs(pod.getSpec(), TestCluster.tag()));
      int level = featureLevelOfThisBuild();
      cluster.await(
          "feature level " + level, Duration.ofMinutes(1), _ -> featureLevel(cluster) == level);
      awaitLogBeyond(cluster, Instant.now());

      // This one restores the release's backup, and the log from there through the upgrade.
      runBackupJob(cluster, "verify", TestCluster.tag());
      go.requireNothingLost();
      python.requireNothingLost();
      upgraded = content(cluster, Instant.now());
    }
    awaitLogBeyond(cluster, upgraded.moment());
    runBackupJob(cluster, "create", TestCluster.tag());
    cluster.requireVerdict();
    runBackupJob(cluster, "verify", TestCluster.tag());
    cluster.requireWhole();
    return upgraded;
  }

  private void awaitLogBeyond(TestCluster cluster, Instant moment) {
    await("the log reaches beyond " + moment)
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(2))
        .ignoreExceptions()
        .until(() -> BackupE2E.logEnd(cluster, repository).isAfter(moment));
  }

  private Content restore(Instant moment) {
    try (var cluster = new TestCluster(client, "ringhold-upgrade-restored")) {
      cluster.createBackupSecret();
      cluster.create(
          3,
          spec -> {
            spec.tls = new KvClusterSpec.Tls();
            spec.restoreFrom = new RestoreFrom();
            spec.restoreFrom.repository.url = repository;
            spec.restoreFrom.repository.secretName = "backup";
            spec.restoreFrom.time = moment.toString();
          });
      cluster.awaitReady("restored from the release's backup and the log");
      return content(cluster, moment);
    }
  }

  private static Content content(TestCluster cluster, Instant moment) {
    return new Content(
        moment, COMPARED_PREFIXES.stream().map(prefix -> hashOfKeys(cluster, prefix)).toList());
  }

  /// Fails if the prefix has no keys, because two empty exports would be equal too.
  private static String hashOfKeys(TestCluster cluster, String prefix) {
    return cluster.kv(
        "export --prefix %s %s >/tmp/export 2>/dev/null && test -s /tmp/export && sha256sum </tmp/export"
            .formatted(prefix, LONG_TIMEOUT));
  }

  private void upgradeOperator(TestCluster cluster, String release)
      throws IOException, InterruptedException {
    List<String> members = uids(cluster.pods());
    helm(
        "upgrade kv-operator %s --reset-then-reuse-values --set image.tag=%s"
            .formatted(TODAYS_CHART, TestCluster.tag()));
    cluster.await(
        "the released operator is gone",
        _ -> Operators.pods(client).stream().noneMatch(pod -> runs(pod.getSpec(), release)));
    // Only a new generation shows that the status comes from the new operator.
    cluster.edit(resource -> resource.getSpec().failover.afterSeconds++);
    cluster.awaitReady("today's operator has taken over");
    assertThat(uids(cluster.pods()))
        .as("the operator's upgrade restarts no member")
        .isEqualTo(members);
  }

  /// Starts a job of the schedule now, once the operator has given it that version.
  private void runBackupJob(TestCluster cluster, String command, String version)
      throws IOException, InterruptedException {
    String template = "nightly-" + command;
    var cronJob = client.batch().v1().cronjobs().inNamespace(cluster.namespace).withName(template);
    cronJob.waitUntilCondition(
        now ->
            now != null
                && runs(now.getSpec().getJobTemplate().getSpec().getTemplate().getSpec(), version),
        1,
        TimeUnit.MINUTES);
    String name = command + "-" + UUID.randomUUID();
    run(
        "kubectl create job %s -n %s --from=cronjob/%s"
            .formatted(name, cluster.namespace, template));
    var job = client.batch().v1().jobs().inNamespace(cluster.namespace).withName(name);
    cluster.await(
        "backup %s by %s".formatted(command, version),
        _ ->
            job.get().getStatus() instanceof JobStatus status
                && (status.getSucceeded() != null || status.getFailed() != null));
    assertThat(job.get().getStatus().getFailed()).as(() -> job.getLog()).isNull();
  }

  private static int featureLevel(TestCluster cluster) {
    String nodes = cluster.kv("nodes " + LONG_TIMEOUT);
    return Integer.parseInt(nodes.replaceAll("(?s).*feature level (\\d+);.*", "$1"));
  }

  private static int featureLevelOfThisBuild() throws IOException {
    var build = new Properties();
    build.load(new StringReader(Files.readString(BUILD_PROPERTIES)));
    return Integer.parseInt(build.getProperty("feature-level"));
  }

  private static boolean runs(PodSpec pod, String tag) {
    return pod.getContainers().getFirst().getImage().endsWith(":" + tag);
  }

  private static List<String> uids(List<Pod> pods) {
    return pods.stream().map(pod -> pod.getMetadata().getUid()).toList();
  }

  private static String helm(String arguments) throws IOException, InterruptedException {
    return run("helm " + arguments + " --namespace kv-operator");
  }
}
