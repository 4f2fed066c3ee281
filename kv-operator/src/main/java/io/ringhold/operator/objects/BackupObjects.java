package io.ringhold.operator.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.google.common.hash.Hashing;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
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
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.BackupPodSettings;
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
/// @param claim the claim of `repository.volume`; null for S3, and until it has been read
public record BackupObjects(
    HasMetadata owner,
    KvCluster cluster,
    BackupRepository repository,
    BackupPodSettings settings,
    @Nullable ScratchVolume scratch,
    @Nullable BackupClaim claim) {
  /// The name that the pods give to the volume of their repository.
  public static final String REPOSITORY_VOLUME = "repository";

  /// The exit code of a job that has finished its work, but with incomplete data.
  public static final int EXIT_INCOMPLETE = 5;

  private static final String TLS_DIR = "/etc/ringhold-tls";
  private static final int RETRIES = 3;

  /// The exit codes of `kv backup` that fail a job without retry: incomplete result, or refusal.
  private static final List<Integer> FINAL_EXIT_CODES = List.of(EXIT_INCOMPLETE, 6);

  /// The image of 0.3.0 lacks the script and writes no status, so its pod is ready while it runs.
  private static final String FOLLOW_PROBE =
      "test ! -e /opt/ringhold/cli/follow-ready || exec /opt/ringhold/cli/follow-ready";

  public BackupObjects(HasMetadata owner, KvCluster cluster, BackupRepository repository) {
    this(owner, cluster, repository, new BackupPodSettings(), null, null);
  }

  public BackupObjects withSettings(@Nullable BackupPodSettings given) {
    return new BackupObjects(
        owner, cluster, repository, requireNonNullElse(given, settings), scratch, claim);
  }

  public BackupObjects withScratch(@Nullable ScratchVolume volume) {
    return new BackupObjects(owner, cluster, repository, settings, volume, claim);
  }

  public BackupObjects withClaim(BackupClaim found) {
    return new BackupObjects(owner, cluster, repository, settings, scratch, found);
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
        .withSpec(scheduledJobSpec(command, options))
        .endJobTemplate()
        .endSpec()
        .build();
  }

  /// Builds the Job with which a schedule makes its first backup. Kubernetes refuses to change a
  /// job, so a corrected repository gives it another name. An hour after its end it is deleted, and
  /// so one that has failed is tried again.
  public Job firstBackup(List<String> options) {
    String hash = Hashing.sha256().hashString(Serialization.asJson(repository), UTF_8).toString();
    return new JobBuilder()
        .withMetadata(metadata("create"))
        .editMetadata()
        .withName(owner.getMetadata().getName() + "-first-" + hash.substring(0, 8))
        .endMetadata()
        .withSpec(scheduledJobSpec("create", options))
        .editSpec()
        .withTtlSecondsAfterFinished((int) Duration.ofHours(1).toSeconds())
        .endSpec()
        .build();
  }

  /// Builds the Deployment of `kv backup follow`. Its pod is ready while the newest moment can be
  /// restored.
  ///
  /// @param mibPerSecond the rate of the backups that the pod makes by itself
  /// @param hasBackup whether the repository is known to have a backup
  public Deployment logShipper(boolean runs, @Nullable Integer mibPerSecond, boolean hasBackup) {
    PodTemplateSpec pod = pod("follow", List.of(), "Always");
    Container kv = pod.getSpec().getContainers().getFirst();
    // These are variables, because an older kv would refuse an option that it does not know.
    kv.getEnv().add(new EnvVar("RINGHOLD_BACKUP_STATUS_FILE", "/tmp/follow-status", null));
    if (mibPerSecond != null) {
      kv.getEnv().add(new EnvVar("RINGHOLD_BACKUP_RATE", rate(mibPerSecond), null));
    }
    kv.setReadinessProbe(
        new ProbeBuilder()
            .withNewExec()
            .withCommand("sh", "-c", FOLLOW_PROBE)
            .endExec()
            .withPeriodSeconds(10)
            .withTimeoutSeconds(5)
            .withFailureThreshold(2)
            .build());
    return new DeploymentBuilder()
        .withMetadata(metadata("follow"))
        .withNewSpec()
        .withReplicas(runs ? 1 : 0)
        .withStrategy(placement().strategy(hasBackup))
        // A new pod can need hours for a backup. For Kubernetes this value means no deadline.
        .withProgressDeadlineSeconds(Integer.MAX_VALUE)
        .withNewSelector()
        .withMatchLabels(selector("follow"))
        .endSelector()
        .withTemplate(pod)
        .endSpec()
        .build();
  }

  /// Has a deadline, because a job that hangs would keep all later ones from starting.
  private JobSpec scheduledJobSpec(String command, List<String> options) {
    JobSpec spec = jobSpec(command, options);
    spec.setActiveDeadlineSeconds(Duration.ofDays(1).toSeconds());
    return spec;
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
    return selectorOf(owner.getMetadata().getName() + "-" + command);
  }

  /// The labels that all pods of this Job, CronJob or Deployment have, whatever their settings.
  public static Map<String, String> selectorOf(String workload) {
    return Map.of(
        "app.kubernetes.io/name", "ringhold-backup", "app.kubernetes.io/component", workload);
  }

  private PodTemplateSpec pod(String command, List<String> options, String restartPolicy) {
    KvClusterSpec spec = cluster.getSpec();
    var access = new RepositoryAccess(repository, claim);
    var container = container(command, access.location(), options);
    var pod =
        placement()
            .pod()
            .withRestartPolicy(restartPolicy)
            .withAutomountServiceAccountToken(false)
            .withEnableServiceLinks(false)
            .withSecurityContext(SecurityContexts.ofPod(spec.pod))
            .withImagePullSecrets(
                spec.image.pullSecrets.stream().distinct().map(LocalObjectReference::new).toList())
            .withVolumes(tmp());
    access.addTo(pod, container);
    if (!command.equals("verify")) {
      connect(
          pod, container, command.equals("restore") ? members() : ResourceNames.address(cluster));
    }
    return new PodTemplateSpecBuilder()
        .withNewMetadata()
        .withAnnotations(settings.annotations)
        // The user's labels come first, so that they cannot replace one that selects these pods.
        .withLabels(settings.labels)
        .addToLabels(selector(command))
        .addToLabels(placement().labels())
        .addToLabels("ringhold.io/backup-of", cluster.getMetadata().getName())
        .endMetadata()
        .withSpec(pod.withContainers(container.build()).build())
        .build();
  }

  private BackupPlacement placement() {
    return new BackupPlacement(cluster.getSpec().pod, settings, claim);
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

  private ContainerBuilder container(String command, String location, List<String> options) {
    KvClusterSpec spec = cluster.getSpec();
    return new ContainerBuilder()
        .withName("kv")
        .withImage(ResourceNames.image(spec))
        .withImagePullPolicy(spec.image.pullPolicy.name())
        .withCommand("kv", "backup", command, literal(location))
        .withArgs(options.stream().map(BackupObjects::literal).toList())
        .withSecurityContext(SecurityContexts.ofContainer())
        .withTerminationMessagePolicy("FallbackToLogsOnError")
        .withResources(requireNonNullElse(settings.resources, usualResources()))
        .addToVolumeMounts(StatefulSets.mount("tmp", "/tmp"));
  }

  private static ResourceRequirements usualResources() {
    return new ResourceRequirementsBuilder()
        .withRequests(Map.of("cpu", new Quantity("50m"), "memory", new Quantity("256Mi")))
        .withLimits(Map.of("memory", new Quantity("1Gi")))
        .build();
  }

  /// Escapes `$`, or Kubernetes could expand `$(NAME)` to a secret that error messages might show.
  private static String literal(String argument) {
    return argument.replace("$", "$$");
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
      options.add("--rate=" + rate(mibPerSecond));
    }
    return options;
  }

  private static String rate(int mibPerSecond) {
    return mibPerSecond + "MiB";
  }
}
