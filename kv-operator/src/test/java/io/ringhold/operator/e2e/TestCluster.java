package io.ringhold.operator.e2e;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.ExecWatch;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.KvClusterStatus;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/// A cluster in a namespace of its own, and what tests do with it. Times of what was awaited are
/// printed, as lines that begin with `e2e:`.
final class TestCluster implements AutoCloseable {
  static final String NAME = "orders";
  private static final String CHECKER = "verify";

  /// With several, transactions, scans and backups cross shards, and each member leads one.
  private static final int SHARDS = 3;

  private static final int OWN_RECORDS = 20_000;
  private static final int GIVEN_RECORDS = 63_666;
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  /// With fewer, the rarest kinds of operation may be missing, and the run is VOID.
  private static final int OPERATIONS_MIN = 15_000;

  private static final String USUAL_LOAD = "--rate 200";

  /// The servers of a test live for minutes and share a few processors. The optimizing compiler
  /// would take a third of their time, so they use only the quick one, as in `kv verify`.
  private static final EnvVar QUICK_COMPILER =
      new EnvVar(
          "JDK_JAVA_OPTIONS",
          "-XX:TieredStopAtLevel=1 -XX:CICompilerCount=8 -XX:-UseDynamicNumberOfCompilerThreads -XX:ReservedCodeCacheSize=256m",
          null);

  final KubernetesClient client;
  final String namespace;

  TestCluster(KubernetesClient client, String namespace) {
    this.client = client;
    this.namespace = namespace;
    client
        .namespaces()
        .resource(
            new NamespaceBuilder()
                .withNewMetadata()
                .withName(namespace)
                .withLabels(Map.of("pod-security.kubernetes.io/enforce", "restricted"))
                .endMetadata()
                .build())
        .serverSideApply();
  }

  static String image(String name) {
    return System.getenv().getOrDefault("RINGHOLD_E2E_IMAGES", "ringhold/") + name;
  }

  static String tag() {
    return System.getenv().getOrDefault("RINGHOLD_E2E_TAG", "dev");
  }

  /// Three members, with all records.
  void createAndLoad() throws IOException {
    create(3);
    awaitReady("created");
    load();
  }

  KvCluster create(int replicas) {
    return create(replicas, _ -> {});
  }

  /// The cluster declines TLS, unless `more` sets `tls` or `allowUnauthenticated`.
  KvCluster create(int replicas, Consumer<KvClusterSpec> more) {
    KvCluster cluster = new KvCluster();
    cluster.getMetadata().setName(NAME);
    cluster.getMetadata().setNamespace(namespace);
    var spec = cluster.getSpec();
    spec.version = tag();
    spec.image.repository = image("kv-server");
    spec.replicas = replicas;
    spec.shards = SHARDS;
    spec.storage.size = new Quantity("1Gi");
    spec.failover.afterSeconds = 10;
    spec.pod.assignedUser = true; // deploy/e2e assigns one
    spec.pod.env = List.of(QUICK_COMPILER);
    spec.resources.setRequests(
        Map.of("cpu", new Quantity("100m"), "memory", new Quantity("512Mi")));
    spec.resources.setLimits(Map.of("memory", new Quantity("1Gi")));
    if (System.getenv("RINGHOLD_E2E_K3S") != null) {
      spec.topology.hosts = KvClusterSpec.Spread.Preferred; // it has only one machine
    }
    spec.allowUnauthenticated = true;
    more.accept(spec);
    if (spec.tls != null) {
      spec.allowUnauthenticated = null;
    }
    return client.resource(cluster).create();
  }

  /// The Secret `backup`, for the store of `E2E_S3`.
  void createBackupSecret() {
    var secret =
        new SecretBuilder()
            .withNewMetadata()
            .withName("backup")
            .endMetadata()
            .addToStringData("RINGHOLD_BACKUP_KEY", "k".repeat(32));
    List.of("AWS_ENDPOINT_URL", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")
        .forEach(name ->
            secret.addToStringData(name, requireNonNull(System.getenv("E2E_" + name), name)));
    client.resource(secret.build()).inNamespace(namespace).create();
  }

  void edit(Consumer<KvCluster> change) {
    var _ = Conflicts.retry(() -> resource().accept(change));
  }

  Resource<KvCluster> resource() {
    return client.resources(KvCluster.class).inNamespace(namespace).withName(NAME);
  }

  KvClusterStatus status() {
    KvCluster cluster = resource().get();
    return cluster == null || cluster.getStatus() == null
        ? new KvClusterStatus()
        : cluster.getStatus();
  }

  Condition condition(String type) {
    return status().conditions.stream()
        .filter(condition -> condition.getType().equals(type))
        .findFirst()
        .orElseGet(Condition::new);
  }

  /// Waits until a condition has this reason.
  void awaitReason(String type, String reason) {
    await(type + ", " + reason, _ -> reason.equals(condition(type).getReason()));
  }

  List<PersistentVolumeClaim> claims() {
    return client.persistentVolumeClaims().inNamespace(namespace).list().getItems();
  }

  boolean is(String condition) {
    return status().conditions.stream()
        .anyMatch(c -> c.getType().equals(condition) && c.getStatus().equals("True"));
  }

  /// What was asked for last has been done.
  void awaitReady(String what) {
    await(
        what,
        status ->
            status.conditions.stream()
                .anyMatch(c ->
                    c.getType().equals("Ready")
                        && c.getStatus().equals("True")
                        && c.getObservedGeneration()
                            .equals(resource().get().getMetadata().getGeneration())));
  }

  /// Fails as soon as the job of `restoreFrom` has failed.
  void awaitRestored() {
    await(
        "the restore has ended",
        status -> status.restoreTime != null || "JobFailed".equals(condition("Ready").getReason()));
    assertThat(status().restoreTime).as("%s", status().message).isNotNull();
    awaitReady("restored");
  }

  void await(String what, Predicate<KvClusterStatus> reached) {
    await(what, TIMEOUT, reached);
  }

  void await(String what, Duration timeout, Predicate<KvClusterStatus> reached) {
    Instant begin = Instant.now();
    try {
      Awaitility.await(what)
          .atMost(timeout)
          .pollInterval(Duration.ofMillis(500))
          .until(() -> reached.test(status()));
    } catch (RuntimeException e) {
      throw new AssertionError(what + ": " + status().message, e);
    }
    System.out.printf("e2e: %s: %d s%n", what, Duration.between(begin, Instant.now()).toSeconds());
  }

  List<Pod> pods() {
    return client
        .pods()
        .inNamespace(namespace)
        .withLabel("app.kubernetes.io/instance", NAME)
        .list()
        .getItems();
  }

  /// Runs the command line in the first pod that is there.
  String kv(String arguments) {
    return in(pods().getFirst().getMetadata().getName(), "kv " + arguments);
  }

  String in(String pod, String command) {
    return in(pod, "kv-server", command);
  }

  String in(String pod, String container, String command) {
    // Otherwise `kv` would begin its output with a note about this variable.
    String script = "unset %s; %s".formatted(QUICK_COMPILER.getName(), command);
    var out = new ByteArrayOutputStream();
    try (ExecWatch watch =
        client
            .pods()
            .inNamespace(namespace)
            .withName(pod)
            .inContainer(container)
            .writingOutput(out)
            .writingError(out)
            .exec("sh", "-c", script)) {
      Integer exit = watch.exitCode().get(5, TimeUnit.MINUTES);
      String said = out.toString(StandardCharsets.UTF_8);
      assertThat(exit).as("%s: %s", command, said).isZero();
      return said;
    } catch (Exception e) {
      throw new AssertionError(command, e);
    }
  }

  /// All records, from inside.
  void load() throws IOException {
    loadWith("");
    requireWhole();
  }

  /// @param options of `kv load`
  void loadWith(String options) throws IOException {
    load(records(), options);
  }

  /// @param options of `kv load`
  void load(Path records, String options) {
    String pod = pods().getFirst().getMetadata().getName();
    assertThat(
            client
                .pods()
                .inNamespace(namespace)
                .withName(pod)
                .inContainer("kv-server")
                .file("/tmp/records")
                .upload(records))
        .isTrue();
    in(pod, "kv load /tmp/records %s && rm /tmp/records".formatted(options));
  }

  private static boolean hasOwnRecords() {
    return System.getenv().getOrDefault("RINGHOLD_E2E_DATA", "").isEmpty();
  }

  /// Of `RINGHOLD_E2E_DATA`, gzipped or not; else some of our own.
  private static Path records() throws IOException {
    if (!hasOwnRecords()) {
      return Path.of(System.getenv("RINGHOLD_E2E_DATA"));
    }
    Path file = Files.createTempFile("records", ".ndjson");
    file.toFile().deleteOnExit();
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      for (int i = 0; i < OWN_RECORDS; i++) {
        out.write("{\"key\":\"pkg/%06d\",\"value\":\"record %d\"}%n".formatted(i, i));
      }
    }
    return file;
  }

  static int expectedRecords() {
    return hasOwnRecords() ? OWN_RECORDS : GIVEN_RECORDS;
  }

  /// Begins to load and to judge the cluster from inside, until [#requireVerdict]. Returns when the
  /// load is under way: what was disturbed and mended before would show nothing.
  void beginChecking(long seed) {
    beginChecking(seed, USUAL_LOAD);
  }

  /// The same as an administrator, over TLS.
  void beginCheckingWithTls(long seed) {
    beginChecking(
        seed, USUAL_LOAD + " --cacert /tls/ca.crt --cert /tls/tls.crt --cert-key /tls/tls.key");
  }

  private void beginChecking(long seed, String options) {
    System.out.println("e2e: checking with seed " + seed);
    if (client.pods().inNamespace(namespace).withName(CHECKER).get() == null) {
      client.resource(checker()).create();
      client.pods().inNamespace(namespace).withName(CHECKER).waitUntilReady(1, TimeUnit.MINUTES);
    }
    // The checker of a test that has failed still runs, and would double the load.
    in(
        CHECKER,
        CHECKER,
        "touch /tmp/done; while [ -e /tmp/log ] && [ ! -e /tmp/exit ]; do sleep 1; done");
    // In the background: a machine that is cut off must not end it.
    in(
        CHECKER,
        CHECKER,
        "rm -rf /tmp/*; (%s %s --endpoints %s:7400 --minutes 30 --until /tmp/done --seed %d --clients 32 --out /tmp/out >/tmp/log 2>&1; echo $? >/tmp/exit) >/dev/null 2>&1 &"
            .formatted("/opt/ringhold/verify/verify", options, NAME, seed));
    Awaitility.await("the load is under way")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .until(() -> !in(CHECKER, CHECKER, "head -c 1 /tmp/out/history.jsonl").isBlank());
  }

  /// Ends the load, and fails unless the checker's verdict is OK.
  ///
  /// @return the checker's `summary.json`
  JsonNode requireVerdict() {
    Awaitility.await("enough operations for a verdict")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .ignoreExceptions()
        .until(() -> operations() >= OPERATIONS_MIN);
    in(CHECKER, CHECKER, "touch /tmp/done");
    Awaitility.await("the checker's verdict")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .ignoreExceptions()
        .until(() -> !in(CHECKER, CHECKER, "cat /tmp/exit 2>/dev/null || true").isBlank());
    String log = in(CHECKER, CHECKER, "tail -n 30 /tmp/log").strip();
    System.out.println("e2e: " + log.replace("\n", "\ne2e: "));
    // A checker that has crashed leaves no summary.
    JsonNode summary =
        Serialization.unmarshal(
            in(CHECKER, CHECKER, "cat /tmp/out/summary.json 2>/dev/null || echo '{}'"),
            JsonNode.class);
    if (!summary.path("verdict").asText().equals("OK")) {
      throw new AssertionError(log + "; the history is in " + keepEvidence());
    }
    return summary;
  }

  /// How many operations the checker has recorded so far.
  int operations() {
    return Integer.parseInt(in(CHECKER, CHECKER, "wc -l </tmp/out/history.jsonl").strip());
  }

  /// Returns when the checker's newest operation began, on the checker's clock.
  long checkerNanos() {
    // The last line may be incomplete.
    String line = in(CHECKER, CHECKER, "tail -n 2 /tmp/out/history.jsonl | head -n 1");
    return Serialization.unmarshal(line, JsonNode.class).path("start").asLong();
  }

  /// The operations and transactions that did not succeed, except those whose condition did not
  /// hold. Call it after [#requireVerdict].
  List<FailedOperation> failures() {
    return in(
            CHECKER,
            CHECKER,
            "cat /tmp/out/*.jsonl | grep -E '\"(fail|unknown)\":|\"outcome\":\"(failed|unknown)\"' | sed /CONDITION_FAILED/d")
        .lines()
        .map(FailedOperation::parse)
        .toList();
  }

  /// Prints the end of each member's log. Call it before [#close], which deletes the pods.
  void printLogs() {
    for (Pod pod : pods()) {
      String log;
      try {
        log = client.pods().resource(pod).inContainer("kv-server").tailingLines(200).getLog();
      } catch (KubernetesClientException e) {
        log = "it cannot be read: " + e.getMessage();
      }
      System.out.printf("e2e: the log of %s:%n%s%n", pod.getMetadata().getName(), log);
    }
  }

  private Path keepEvidence() {
    Path kept = Path.of("target", "e2e", namespace + "-" + System.currentTimeMillis());
    client
        .pods()
        .inNamespace(namespace)
        .withName(CHECKER)
        .inContainer(CHECKER)
        .dir("/tmp")
        .copy(kept);
    return kept.toAbsolutePath();
  }

  /// A machine that is taken away shall not take the checker with it.
  private static Affinity awayFromServers() {
    return new AffinityBuilder()
        .withNewPodAntiAffinity()
        .addNewPreferredDuringSchedulingIgnoredDuringExecution()
        .withWeight(100)
        .withNewPodAffinityTerm()
        .withTopologyKey("kubernetes.io/hostname")
        .withNewLabelSelector()
        .addToMatchLabels("app.kubernetes.io/instance", NAME)
        .endLabelSelector()
        .endPodAffinityTerm()
        .endPreferredDuringSchedulingIgnoredDuringExecution()
        .endPodAntiAffinity()
        .build();
  }

  List<KvClusterStatus.Member> membersFarFromTheChecker() {
    String machine =
        client.pods().inNamespace(namespace).withName(CHECKER).get().getSpec().getNodeName();
    return status().members.stream().filter(member -> !machine.equals(member.nodeName)).toList();
  }

  private Pod checker() {
    return new PodBuilder()
        .withNewMetadata()
        .withName(CHECKER)
        .withNamespace(namespace)
        .endMetadata()
        .withNewSpec()
        .withAutomountServiceAccountToken(false)
        .withTerminationGracePeriodSeconds(1L)
        .withAffinity(awayFromServers())
        .withNewSecurityContext()
        .withRunAsNonRoot(true)
        .withRunAsUser(10001L)
        .withNewSeccompProfile()
        .withType("RuntimeDefault")
        .endSeccompProfile()
        .endSecurityContext()
        .addNewContainer()
        .withName(CHECKER)
        .withImage(image("kv-verify") + ":" + tag())
        .withImagePullPolicy("IfNotPresent")
        .withCommand("sleep", "infinity")
        .addNewVolumeMount()
        .withName("tls")
        .withMountPath("/tls")
        .endVolumeMount()
        .addNewVolumeMount()
        .withName("tmp")
        .withMountPath("/tmp")
        .endVolumeMount()
        .withNewSecurityContext()
        .withAllowPrivilegeEscalation(false)
        .withReadOnlyRootFilesystem(true)
        .withNewCapabilities()
        .withDrop("ALL")
        .endCapabilities()
        .endSecurityContext()
        .endContainer()
        .addNewVolume()
        .withName("tls")
        .withNewSecret()
        .withSecretName(NAME + "-admin")
        .withOptional(true)
        .endSecret()
        .endVolume()
        .addNewVolume()
        .withName("tmp")
        .withNewEmptyDir()
        .endEmptyDir()
        .endVolume()
        .endSpec()
        .build();
  }

  /// All replicas of all shards are equal, and every record is there.
  void requireWhole() {
    Awaitility.await("all replicas are equal")
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(2))
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(kv("digest")).contains("equal"));
    assertThat(kv("scan --prefix pkg/ --json --limit 1000000 | wc -l").strip())
        .isEqualTo(Integer.toString(expectedRecords()));
  }

  @Override
  public void close() {
    client.namespaces().withName(namespace).delete();
    Awaitility.await("the namespace is gone")
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> client.namespaces().withName(namespace).get() == null);
  }
}
