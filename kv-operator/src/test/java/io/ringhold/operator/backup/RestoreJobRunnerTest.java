package io.ringhold.operator.backup;

import static io.ringhold.operator.observe.Resources.named;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.ringhold.operator.api.BackupPodSettings;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.api.RestoreFrom;
import io.ringhold.operator.api.ScratchVolume;
import io.ringhold.operator.objects.ClusterInfo;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.SupportObjects;
import io.ringhold.operator.observe.ApiServer;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RestoreJobRunnerTest {
  @AutoClose private final ApiServer kubernetes = new ApiServer();
  private final KvCluster cluster = named(new KvCluster(), "orders");
  private final RestoreFrom from = new RestoreFrom();
  private List<HasMetadata> applied = List.of();

  RestoreJobRunnerTest() throws IOException {
    cluster.getSpec().restoreFrom = from;
  }

  /// The condition Ready, of a cluster that has this one without the restore.
  private Condition advance(String readyOtherwise) {
    var status = new KvClusterStatus();
    status.conditions =
        List.of(new ConditionBuilder().withType("Ready").withStatus(readyOtherwise).build());
    var kube =
        new KubeView(
            applied,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            true,
            KubeView.Tls.NONE);
    new RestoreJobRunner(kubernetes.client())
        .advance(
            new ObservedState(Instant.EPOCH, cluster, kube, new KvView.Unknown("not asked")),
            status);
    cluster.setStatus(status);
    return status.conditions.getFirst();
  }

  private List<String> applyAndListOpenServices() {
    applied = SupportObjects.around(cluster, List.of(), ClusterInfo.EMPTY);
    return applied.stream()
        .filter(one ->
            one instanceof Service service
                && service.getSpec().getSelector().equals(ResourceNames.selector(cluster)))
        .map(service -> service.getMetadata().getName())
        .toList();
  }

  @Test
  void aRestoreToASegmentEndsReadyWithAWarning() throws IOException {
    from.segment = "log/1";
    advance("True");
    setJobStatus(new JobStatusBuilder().withCompletionTime(Instant.EPOCH.toString()));
    advance("True");
    applyAndListOpenServices();

    assertThat(advance("True").getStatus()).isEqualTo("True");
    assertThat(cluster.getStatus().message).contains("may be incomplete");
  }

  @Test
  void aFailedJobSaysHowToAcceptIncompleteData() throws IOException {
    advance("True");
    setJobStatus(new JobStatusBuilder().addNewCondition().withType("Failed").endCondition());

    assertThat(advance("True").getMessage()).contains("remove restoreFrom to accept the data");
  }

  @Test
  void anIncompleteRestoreKeepsClientsOutUntilTheUserAcceptsIt() throws IOException {
    advance("True");
    setJobStatus(new JobStatusBuilder().addNewCondition().withType("Failed").endCondition());
    kubernetes.put(
        "pods",
        BackupPods.of(
            "orders-restore",
            """
            phase: Failed
            containerStatuses:
            - name: kv
              state: {terminated: {exitCode: 5, message: "checked\\nkv: carts lacks 40 s\\nrestored\\n"}}
            """));

    Condition ready = advance("True");

    assertThat(ready.getStatus()).isEqualTo("False");
    assertThat(ready.getReason()).isEqualTo("JobFailed");
    assertThat(ready.getMessage())
        .contains("is incomplete", ": carts lacks 40 s. ", "remove restoreFrom", "restoreFrom.time")
        .doesNotContain("try again");
    assertThat(applyAndListOpenServices()).containsExactly("orders-peers");

    cluster.getSpec().restoreFrom = null;
    assertThat(applyAndListOpenServices()).contains("orders", "orders-ready");
    assertThat(advance("True").getStatus()).isEqualTo("True");
  }

  @Test
  void aClaimThatIsDeletedWithItsNamespaceCanBeRestored() throws IOException {
    from.repository.volume = Claims.volume("backups");
    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteOnce"));
    kubernetes.put(Claims.DISKS, Claims.disk("Delete"));

    assertThat(advance("True").getMessage()).contains("the job is running");
  }

  private void setJobStatus(JobStatusBuilder status) throws IOException {
    Job job =
        kubernetes
            .client()
            .resources(Job.class)
            .inNamespace("shop")
            .withName("orders-restore")
            .require();
    job.setStatus(status.build());
    kubernetes.put("jobs", job);
  }

  @Test
  void itBeginsWhenTheMembersAreReadyAndTheClusterIsReadyWhenItHasEnded() throws IOException {
    advance("False");
    assertThat(kubernetes.created).isEmpty();
    assertThat(advance("True").getReason()).isEqualTo("Restoring");
    assertThat(applyAndListOpenServices()).containsExactly("orders-peers");
    assertThat(kubernetes.created.getFirst().toString())
        .contains("--endpoints=orders-0.orders-peers.shop.svc:7400,orders-1.");

    Job job =
        kubernetes
            .client()
            .resources(Job.class)
            .inNamespace("shop")
            .withName("orders-restore")
            .require();
    kubernetes.put(
        "jobs",
        job.edit().withNewStatus().withCompletionTime("2026-12-17T08:00:00Z").endStatus().build());
    assertThat(advance("True").getMessage()).contains("the Services are opened next");
    assertThat(applyAndListOpenServices())
        .containsExactly("orders-peers", "orders", "orders-ready");
    assertThat(advance("True").getStatus()).isEqualTo("True");

    kubernetes.client().resource(job).delete();
    assertThat(advance("True").getStatus()).isEqualTo("True");
    assertThat(kubernetes.created).hasSize(1);
  }

  @Test
  void theJobOfAnotherSourceDoesNotCount() {
    advance("True");
    from.time = "2026-12-17T07:00:00Z";

    assertThat(advance("True").getMessage()).contains("restoreFrom has changed");
  }

  @Test
  void theJobOfAnotherClaimDoesNotCount() throws IOException {
    from.repository.volume = Claims.volume("backups");
    assertThat(advance("True").getMessage()).contains("backups does not exist");
    kubernetes.put(Claims.KINDS, Claims.bound("ReadOnlyMany"));
    advance("True");
    assertThat(kubernetes.created.getFirst().findPath("persistentVolumeClaim").toString())
        .contains("\"readOnly\":true");

    from.repository.volume = Claims.volume("others");
    assertThat(advance("True").getMessage()).contains("restoreFrom has changed");
  }

  @Test
  void aFinishedJobCountsAfterItsClaimIsDeletedAndItsSettingsAreChanged() throws IOException {
    from.repository.volume = Claims.volume("backups");
    from.pod = new BackupPodSettings();
    from.pod.priorityClassName = "low";
    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteOnce"));
    advance("True");
    assertThat(kubernetes.created.getFirst().findPath("priorityClassName").asText())
        .isEqualTo("low");
    setJobStatus(new JobStatusBuilder().withCompletionTime(Instant.EPOCH.toString()));
    kubernetes.delete(Claims.bound("ReadWriteOnce"));
    from.pod = null;

    advance("True");

    assertThat(cluster.getStatus().restoreTime).isEqualTo(Instant.EPOCH.toString());
  }

  @Test
  void theJobClaimsTheScratchVolume() {
    from.scratch = new ScratchVolume();
    from.scratch.storageClassName = "fast";

    advance("True");

    JsonNode claim = kubernetes.created.getFirst().findPath("ephemeral");
    assertThat(claim.findPath("storage").asText()).isEqualTo("10Gi");
    assertThat(claim.findPath("storageClassName").asText()).isEqualTo("fast");
  }
}
