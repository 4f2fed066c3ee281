package io.ringhold.operator.objects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimVolumeSource;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.BackupPodSettings;
import io.ringhold.operator.api.BackupRepository;
import io.ringhold.operator.api.BackupVolume;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.PodSettings;
import io.ringhold.operator.api.ScratchVolume;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BackupObjectsTest {
  /// A difference would restart the pod that uploads the log when the operator is upgraded.
  @Test
  void theObjectsOfARepositoryInS3ChangeOnlyOnPurpose() throws IOException {
    var repository = new BackupRepository();
    repository.url = "s3://backups/orders";
    repository.secretName = "backup";
    repository.caConfigMapName = "company";
    repository.proxy = "proxy.example:3128";
    var objects = objects(repository);
    objects.cluster().getSpec().version = "1";
    objects.cluster().getSpec().tls = new KvClusterSpec.Tls();
    objects.cluster().getSpec().pod.nodeSelector = Map.of("pool", "kv");
    objects.cluster().getSpec().pod.priorityClassName = "high";

    String made =
        Serialization.asJson(
            List.of(
                objects.job("restore", List.of()),
                objects.cronJob("create", List.of("--keep=7"), "0 2 * * *", false),
                objects.cronJob("verify", List.of(), "0 5 * * *", false),
                objects.logShipper(true, null, true)));

    var json = new ObjectMapper();
    assertThat(json.readTree(made))
        .isEqualTo(json.readTree(new File("src/test/resources/s3-backup-objects.json")));
  }

  @Test
  void aResourceCannotPutSecretsIntoTheCommandLine() {
    var cluster = new KvCluster();
    cluster.getMetadata().setName("orders");
    var repository = new BackupRepository();
    repository.url = "s3://a/$(RINGHOLD_BACKUP_KEY)";

    var job =
        new BackupObjects(cluster, cluster, repository)
            .job("verify", List.of("--backup=$(AWS_REGION)"));

    var kv = job.getSpec().getTemplate().getSpec().getContainers().getFirst();
    assertThat(kv.getCommand()).endsWith("s3://a/$$(RINGHOLD_BACKUP_KEY)");
    assertThat(kv.getArgs()).containsExactly("--backup=$$(AWS_REGION)");
  }

  @Test
  void everyPodGetsTheAuthorityAndTheProxyOfTheStore() {
    var repository = new BackupRepository();
    repository.caConfigMapName = "company";
    repository.proxy = "proxy.example:3128";
    var objects = objects(repository);

    for (var pod :
        List.of(
            objects.job("verify", List.of()).getSpec().getTemplate(),
            objects.logShipper(true, null, true).getSpec().getTemplate())) {
      var kv = pod.getSpec().getContainers().getFirst();
      assertThat(pod.getSpec().getVolumes())
          .anyMatch(volume ->
              volume.getConfigMap() != null && volume.getConfigMap().getName().equals("company"));
      assertThat(kv.getEnv())
          .map(variable -> variable.getName() + "=" + variable.getValue())
          .contains(
              "AWS_CA_BUNDLE=" + kv.getVolumeMounts().getLast().getMountPath() + "/ca.crt",
              "JDK_JAVA_OPTIONS=-Dhttps.proxyHost=proxy.example -Dhttps.proxyPort=3128 -Dhttp.nonProxyHosts=*.svc|*.cluster.local");
    }
  }

  @Test
  void aJobRepeatsNoFinalResultAndCountsNoEviction() {
    var objects = objects(new BackupRepository());
    var scratch = new ScratchVolume();
    scratch.size = new Quantity("1Gi");
    for (var job :
        List.of(
            objects.withScratch(scratch).job("restore", List.of()).getSpec(),
            objects
                .cronJob("create", List.of(), "* * * * *", false)
                .getSpec()
                .getJobTemplate()
                .getSpec())) {
      assertThat(job.getTemplate().getSpec().getContainers().getFirst().getEnv())
          .contains(new EnvVar("RINGHOLD_BACKUP_DETAILED_EXIT_CODES", "true", null));
      var rules = job.getPodFailurePolicy().getRules();
      assertThat(rules).map(rule -> rule.getAction()).containsExactly("FailJob", "Ignore");
      assertThat(rules.getFirst().getOnExitCodes().getValues()).containsExactly(5, 6);
      assertThat(rules.getLast().getOnPodConditions().getFirst().getType())
          .isEqualTo("DisruptionTarget");
    }
  }

  @Test
  void evictionsCountForAJobThatCanFillItsMachine() {
    for (String verb : List.of("verify", "restore")) {
      var job = objects(new BackupRepository()).job(verb, List.of()).getSpec();
      assertThat(job.getPodFailurePolicy().getRules())
          .map(rule -> rule.getAction())
          .containsExactly("FailJob");
    }
  }

  @Test
  void settingsReachThePodsButCannotReplaceTheLabelsOfTheOperator() {
    var objects =
        objects(new BackupRepository())
            .withSettings(
                Serialization.unmarshal(
                    """
                    labels: {team: shop, app.kubernetes.io/component: mine, ringhold.io/backup-of: other}
                    annotations: {karpenter.sh/do-not-disrupt: "true"}
                    priorityClassName: low
                    resources: {limits: {memory: 2Gi}}
                    """,
                    BackupPodSettings.class));

    for (var pod : pods(objects)) {
      assertThat(pod.getMetadata().getLabels())
          .containsEntry("team", "shop")
          .containsEntry("ringhold.io/backup-of", "orders")
          .doesNotContainValue("mine");
      assertThat(pod.getMetadata().getAnnotations()).containsKey("karpenter.sh/do-not-disrupt");
      assertThat(pod.getSpec().getPriorityClassName()).isEqualTo("low");
      assertThat(pod.getSpec().getContainers().getFirst().getResources().getLimits())
          .isEqualTo(Map.of("memory", new Quantity("2Gi")));
    }
    assertThat(objects.logShipper(true, null, true).getSpec().getSelector().getMatchLabels())
        .isEqualTo(BackupObjects.selectorOf("orders-follow"));
  }

  @Test
  void podsRunOnTheMachinesOfTheClusterUnlessTheyHaveRulesOfTheirOwn() {
    var objects = objects(new BackupRepository());
    var members =
        Serialization.unmarshal(
            """
            nodeSelector: {pool: kv}
            tolerations: [{key: kv}]
            affinity:
              nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: arch}]}]}}
              podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack}]}
            """,
            PodSettings.class);
    objects.cluster().getSpec().pod = members;
    for (var pod : pods(objects)) {
      assertThat(Serialization.asJson(pod.getSpec().getAffinity()))
          .contains("arch")
          .doesNotContain("rack");
      assertThat(pod.getSpec().getNodeSelector()).isEqualTo(members.nodeSelector);
      assertThat(pod.getSpec().getTolerations()).isEqualTo(members.tolerations);
    }

    var own =
        Serialization.unmarshal(
            """
            nodeSelector: {}
            tolerations: []
            affinity: {nodeAffinity: {}}
            """,
            BackupPodSettings.class);
    for (var pod : pods(objects.withSettings(own))) {
      assertThat(pod.getSpec().getAffinity()).isEqualTo(own.affinity);
      assertThat(pod.getSpec().getNodeSelector()).isEmpty();
      assertThat(pod.getSpec().getTolerations()).isEmpty();
    }
  }

  @Test
  void thePodsOfAReadWriteOnceClaimShareAMachine() {
    var objects = inAVolume(BackupClaim.Access.READ_WRITE_ONCE);

    for (var pod : pods(objects)) {
      var terms =
          pod.getSpec()
              .getAffinity()
              .getPodAffinity()
              .getRequiredDuringSchedulingIgnoredDuringExecution();
      assertThat(terms).hasSize(1);
      assertThat(terms.getFirst().getTopologyKey()).isEqualTo("kubernetes.io/hostname");
      assertThat(terms.getFirst().getLabelSelector().getMatchLabels())
          .isEqualTo(Map.of("ringhold.io/backup-claim", "uid"));
      assertThat(pod.getMetadata().getLabels()).containsEntry("ringhold.io/backup-claim", "uid");
    }
    var update = objects.logShipper(true, null, true).getSpec().getStrategy().getRollingUpdate();
    assertThat(update.getMaxSurge().getIntVal()).isZero();
    assertThat(pods(inAVolume(BackupClaim.Access.READ_WRITE_MANY)))
        .allMatch(pod -> pod.getSpec().getAffinity() == null);
  }

  /// `verify` writes too, because it records what it has found.
  @Test
  void podsFindTheRepositoryInTheVolumeAndCanWriteToIt() {
    for (var pod : pods(inAVolume(BackupClaim.Access.READ_WRITE_MANY))) {
      var kv = pod.getSpec().getContainers().getFirst();
      var mount = kv.getVolumeMounts().getLast();
      assertThat(kv.getCommand()).endsWith(mount.getMountPath() + "/shop/orders");
      assertThat(mount.getReadOnly()).isNull();
      assertThat(pod.getSpec().getVolumes().getLast().getPersistentVolumeClaim())
          .isEqualTo(new PersistentVolumeClaimVolumeSource("backups", null));
      assertThat(kv.getEnv())
          .map(EnvVar::getName)
          .contains("RINGHOLD_BACKUP_KEY")
          .noneMatch(name -> name.startsWith("AWS_"));
    }
  }

  private static List<PodTemplateSpec> pods(BackupObjects objects) {
    return List.of(
        objects.job("create", List.of()).getSpec().getTemplate(),
        objects.job("restore", List.of()).getSpec().getTemplate(),
        objects
            .cronJob("verify", List.of(), "* * * * *", false)
            .getSpec()
            .getJobTemplate()
            .getSpec()
            .getTemplate(),
        objects.logShipper(true, null, true).getSpec().getTemplate());
  }

  private static BackupObjects inAVolume(BackupClaim.Access access) {
    var repository = new BackupRepository();
    repository.volume = new BackupVolume();
    repository.volume.claimName = "backups";
    repository.volume.path = "shop/orders";
    return objects(repository).withClaim(new BackupClaim("uid", access, "", ""));
  }

  private static BackupObjects objects(BackupRepository repository) {
    var cluster = new KvCluster();
    cluster.getMetadata().setName("orders");
    return new BackupObjects(cluster, cluster, repository);
  }
}
