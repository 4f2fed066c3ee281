package io.ringhold.operator.objects;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpecBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicy;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyBuilder;
import io.ringhold.operator.api.BackupRepository;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.ScratchVolume;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds the Jobs, CronJobs and Deployment that run `kv backup` with a cluster's server image.
///
/// @param owner the resource that the objects are named after and deleted with
/// @param scratch the volume on which the pods rebuild data; null for the disk of the machine
public record BackupObjects(
    HasMetadata owner,
    KvCluster cluster,
    BackupRepository repository,
    @Nullable ScratchVolume scratch) {
  private static final String TLS_DIR = "/etc/ringhold-tls";
  private static final String STORE_CA_DIR = "/etc/ringhold-store-ca";
  private static final int RETRIES = 3;

  /// The exit codes of `kv backup` that fail a job without retry: incomplete result, or refusal.
  private static final List<Integer> FINAL_EXIT_CODES = List.of(5, 6);

  private static final List<String> OPTIONAL_SECRETS =
      List.of(
          "AWS_ACCESS_KEY_ID",
          "AWS_SECRET_ACCESS_KEY",
          "AWS_SESSION_TOKEN",
          "AWS_REGION",
          "AWS_ENDPOINT_URL");

  public BackupObjects(HasMetadata owner, KvCluster cluster, BackupRepository repository) {
    this(owner, cluster, repository, null);
  }

  /// Builds a Job that runs `kv backup COMMAND` with these options.
  public Job job(String command, List<String> options) {
    return new JobBuilder()
        .withMetadata(metadata(command))
        .withSpec(jobSpec(command, options))
        .build();
  }

  public CronJob cronJob(String command, List<String> options, String schedule, boolean suspended) {
    return new CronJobBuilder()
        .withMetadata(metadata(command))
        .withNewSpec()
        .withSchedule(schedule)
        .withTimeZone("Etc/UTC")
        .withSuspend(suspended)
        .withConcurrencyPolicy("Forbid")
        .withSuccessfulJobsHistoryLimit(1)
        .withNewJobTemplate()
        // A job that hangs would keep all later ones from starting.
        .withSpec(
            jobSpec(command, options)
                .edit()
                .withActiveDeadlineSeconds(Duration.ofDays(1).toSeconds())
                .build())
        .endJobTemplate()
        .endSpec()
        .build();
  }

  public Deployment logShipper(boolean runs) {
    return new DeploymentBuilder()
        .withMetadata(metadata("follow"))
        .withNewSpec()
        .withReplicas(runs ? 1 : 0)
        .withNewSelector()
        .withMatchLabels(selector("follow"))
        .endSelector()
        .withTemplate(pod("follow", List.of(), "Always"))
        .endSpec()
        .build();
  }

  private JobSpec jobSpec(String command, List<String> options) {
    PodTemplateSpec pod = pod(command, options, "Never");
    List<EnvVar> environment = pod.getSpec().getContainers().getFirst().getEnv();
    environment.add(new EnvVar("RINGHOLD_BACKUP_DETAILED_EXIT_CODES", "true", null));
    if (command.equals("create")) {
      environment.add(new EnvVar("RINGHOLD_BACKUP_PERIOD_FILE", "/dev/termination-log", null));
    }
    return new JobSpecBuilder()
        .withBackoffLimit(RETRIES)
        .withPodFailurePolicy(failurePolicy(command))
        .withTemplate(pod)
        .build();
  }

  private PodFailurePolicy failurePolicy(String command) {
    var policy =
        new PodFailurePolicyBuilder()
            .addNewRule()
            .withAction("FailJob")
            .withNewOnExitCodes()
            .withContainerName("kv")
            .withOperator("In")
            .withValues(FINAL_EXIT_CODES)
            .endOnExitCodes()
            .endRule();
    // An eviction for a full disk is a disruption too. If it did not count, a job that fills the
    // disk of its machine would start again for ever.
    if (scratch != null || command.equals("create")) {
      policy
          .addNewRule()
          .withAction("Ignore")
          .addNewOnPodCondition()
          .withType("DisruptionTarget")
          .withStatus("True")
          .endOnPodCondition()
          .endRule();
    }
    return policy.build();
  }

  private ObjectMeta metadata(String command) {
    return new ObjectMetaBuilder()
        .withNamespace(owner.getMetadata().getNamespace())
        .withName(owner.getMetadata().getName() + "-" + command)
        .withLabels(selector(command))
        .withOwnerReferences(ResourceNames.owner(owner))
        .build();
  }

  private Map<String, String> selector(String command) {
    return Map.of(
        "app.kubernetes.io/name",
        "ringhold-backup",
        "app.kubernetes.io/component",
        owner.getMetadata().getName() + "-" + command);
  }

  private PodTemplateSpec pod(String command, List<String> options, String restartPolicy) {
    KvClusterSpec spec = cluster.getSpec();
    var container = container(command, options);
    var pod =
        new PodSpecBuilder()
            .withRestartPolicy(restartPolicy)
            .withServiceAccountName(repository.serviceAccountName)
            .withAutomountServiceAccountToken(false)
            .withEnableServiceLinks(false)
            .withSecurityContext(SecurityContexts.ofPod(spec.pod))
            .withTolerations(spec.pod.tolerations)
            .withNodeSelector(spec.pod.nodeSelector)
            .withImagePullSecrets(
                spec.image.pullSecrets.stream().distinct().map(LocalObjectReference::new).toList())
            .withVolumes(tmp());
    reachStore(pod, container);
    if (!command.equals("verify")) {
      connect(
          pod, container, command.equals("restore") ? members() : ResourceNames.address(cluster));
    }
    return new PodTemplateSpecBuilder()
        .withNewMetadata()
        .withLabels(selector(command))
        .addToLabels("ringhold.io/backup-of", cluster.getMetadata().getName())
        .endMetadata()
        .withSpec(pod.withContainers(container.build()).build())
        .build();
  }

  private void reachStore(PodSpecBuilder pod, ContainerBuilder container) {
    if (repository.caConfigMapName != null) {
      pod.addNewVolume()
          .withName("store-ca")
          .withNewConfigMap()
          .withName(repository.caConfigMapName)
          .endConfigMap()
          .endVolume();
      container
          .addToVolumeMounts(StatefulSets.readOnlyMount("store-ca", STORE_CA_DIR))
          .addToEnv(new EnvVar("AWS_CA_BUNDLE", STORE_CA_DIR + "/" + TlsObjects.AUTHORITIES, null));
    }
    if (repository.proxy != null) {
      // The JVM's own setting also covers the calls that fetch credentials. gRPC follows it too, so
      // the members are excepted. The pattern of the field keeps other options out.
      String[] address = repository.proxy.split(":", 2);
      container.addToEnv(
          new EnvVar(
              "JDK_JAVA_OPTIONS",
              "-Dhttps.proxyHost=%s -Dhttps.proxyPort=%s -Dhttp.nonProxyHosts=*.svc|*.cluster.local"
                  .formatted(address[0], address[1]),
              null));
    }
  }

  private Volume tmp() {
    var volume = new VolumeBuilder().withName("tmp");
    if (scratch == null) {
      return volume.withNewEmptyDir().endEmptyDir().build();
    }
    return volume
        .withNewEphemeral()
        .withNewVolumeClaimTemplate()
        .withNewSpec()
        .withAccessModes("ReadWriteOnce")
        .withStorageClassName(scratch.storageClassName)
        .withNewResources()
        .withRequests(Map.of("storage", scratch.size))
        .endResources()
        .endSpec()
        .endVolumeClaimTemplate()
        .endEphemeral()
        .build();
  }

  private ContainerBuilder container(String command, List<String> options) {
    KvClusterSpec spec = cluster.getSpec();
    return new ContainerBuilder()
        .withName("kv")
        .withImage(spec.image.repository + ":" + spec.version)
        .withImagePullPolicy(spec.image.pullPolicy.name())
        .withCommand("kv", "backup", command, literal(repository.url))
        .withArgs(options.stream().map(BackupObjects::literal).toList())
        .withEnv(OPTIONAL_SECRETS.stream().map(name -> secret(name, true)).toList())
        .addToEnv(secret("RINGHOLD_BACKUP_KEY", false))
        .withSecurityContext(SecurityContexts.ofContainer())
        .withTerminationMessagePolicy("FallbackToLogsOnError")
        .withNewResources()
        .withRequests(Map.of("cpu", new Quantity("50m"), "memory", new Quantity("256Mi")))
        .withLimits(Map.of("memory", new Quantity("1Gi")))
        .endResources()
        .addToVolumeMounts(StatefulSets.mount("tmp", "/tmp"));
  }

  /// Escapes `$`, or Kubernetes could expand `$(NAME)` to a secret that error messages might show.
  private static String literal(String argument) {
    return argument.replace("$", "$$");
  }

  /// Maps one key of the repository's Secret to an environment variable. Mapping the whole Secret
  /// would let its author run code through JAVA_TOOL_OPTIONS.
  private EnvVar secret(String name, boolean optional) {
    return new EnvVarBuilder()
        .withName(name)
        .withNewValueFrom()
        .withNewSecretKeyRef(name, repository.secretName, optional)
        .endValueFrom()
        .build();
  }

  /// Returns the addresses of all members, because the Service has no endpoints during a restore.
  private String members() {
    String name = cluster.getMetadata().getName();
    return IntStream.range(0, cluster.getSpec().replicas)
        .mapToObj(i -> ResourceNames.memberHost(cluster, name + "-" + i) + ":" + ResourceNames.GRPC)
        .collect(Collectors.joining(","));
  }

  private void connect(PodSpecBuilder pod, ContainerBuilder container, String endpoints) {
    container.addToArgs("--endpoints=" + endpoints, "--timeout=60s");
    if (cluster.getSpec().tls instanceof KvClusterSpec.Tls tls) {
      pod.addNewVolume()
          .withName("tls")
          .withNewSecret()
          .withSecretName(requireNonNullElse(tls.secretName, ResourceNames.admin(cluster)))
          .endSecret()
          .endVolume();
      container.addToVolumeMounts(StatefulSets.readOnlyMount("tls", TLS_DIR));
      container.addToArgs(
          "--cacert=" + TLS_DIR + "/" + TlsObjects.AUTHORITIES,
          "--cert=" + TLS_DIR + "/" + TlsObjects.CERTIFICATE,
          "--cert-key=" + TLS_DIR + "/" + TlsObjects.KEY);
    }
  }

  /// Returns `others` as options for `kv backup create`, with `--rate` added if a rate is given.
  public static List<String> withRate(@Nullable Integer mibPerSecond, String... others) {
    List<String> options = new ArrayList<>(List.of(others));
    if (mibPerSecond != null) {
      options.add("--rate=" + mibPerSecond + "MiB");
    }
    return options;
  }
}
