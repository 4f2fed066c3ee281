package io.ringhold.operator.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Quantity;
import io.ringhold.operator.api.BackupRepository;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.ScratchVolume;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BackupObjectsTest {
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
            objects.logShipper(true).getSpec().getTemplate())) {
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
            new BackupObjects(objects.owner(), objects.cluster(), objects.repository(), scratch)
                .job("restore", List.of())
                .getSpec(),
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

  private static BackupObjects objects(BackupRepository repository) {
    var cluster = new KvCluster();
    cluster.getMetadata().setName("orders");
    return new BackupObjects(cluster, cluster, repository);
  }
}
