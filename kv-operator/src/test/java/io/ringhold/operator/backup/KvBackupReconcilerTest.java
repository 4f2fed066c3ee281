package io.ringhold.operator.backup;

import static io.ringhold.operator.observe.Resources.context;
import static io.ringhold.operator.observe.Resources.named;
import static io.ringhold.operator.observe.Resources.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.ringhold.operator.api.BackupPodSettings;
import io.ringhold.operator.api.KvBackup;
import io.ringhold.operator.api.KvBackupSpec;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.api.RestoreFrom;
import io.ringhold.operator.deploy.Rights;
import io.ringhold.operator.observe.ApiServer;
import io.ringhold.operator.observe.Call;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class KvBackupReconcilerTest {
  @AutoClose private final ApiServer kubernetes = new ApiServer().heldTo(Rights.in("shop"));
  private final KvCluster cluster = named(new KvCluster(), "orders");
  private final KvBackup backup = named(new KvBackup(), "once");

  KvBackupReconcilerTest() throws IOException {
    cluster.setStatus(new KvClusterStatus());
    cluster.getStatus().clusterId = "c";
    kubernetes.put("kvclusters", cluster);
    backup.setSpec(new KvBackupSpec());
    backup.getSpec().cluster = "orders";
  }

  private String reconcile() {
    return ready(
        backup, new KvBackupReconciler(kubernetes.client()).reconcile(backup, context(List.of())));
  }

  private Job job() {
    return kubernetes
        .client()
        .resources(Job.class)
        .inNamespace("shop")
        .withName("once-create")
        .require();
  }

  @Test
  void theJobRunsOnceEvenIfItIsDeletedAfterwards() throws IOException {
    assertThat(reconcile()).startsWith("False: the job is running");
    kubernetes.put(
        "jobs",
        job()
            .edit()
            .withNewStatus()
            .withCompletionTime("2026-12-17T08:00:00Z")
            .endStatus()
            .build());
    assertThat(reconcile()).isEqualTo("True: complete");
    assertThat(backup.getStatus().lastBackup).isEqualTo("2026-12-17T08:00:00Z");

    kubernetes.delete(job());
    assertThat(reconcile()).isEqualTo("True: complete");
    assertThat(kubernetes.created).hasSize(1);
  }

  @Test
  void aJobIsNotWrittenWhenItsPodsWouldNowLookDifferent() throws IOException {
    backup.getSpec().pod = new BackupPodSettings();
    backup.getSpec().pod.priorityClassName = "low";
    reconcile();
    assertThat(job().getSpec().getTemplate().getSpec().getPriorityClassName()).isEqualTo("low");
    cluster.getSpec().pod.affinity =
        new AffinityBuilder().withNewNodeAffinity().endNodeAffinity().build();
    kubernetes.put("kvclusters", cluster);
    kubernetes.takeCalls();

    assertThat(reconcile()).startsWith("False: the job is running");
    assertThat(kubernetes.takeCalls()).isNotEmpty().noneMatch(Call::isWrite);
  }

  @Test
  void theJobWaitsForAClaimThatItCanWriteTo() throws IOException {
    backup.getSpec().repository.volume = Claims.volume("backups");
    assertThat(reconcile()).contains("backups does not exist");
    kubernetes.put(Claims.KINDS, Claims.bound("ReadOnlyMany"));
    assertThat(reconcile()).contains("is ReadOnlyMany");
    assertThat(kubernetes.created).isEmpty();

    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteOnce"));
    kubernetes.put(Claims.DISKS, Claims.disk("Delete"));
    assertThat(reconcile()).contains("allowDeletionWithNamespace");
    assertThat(kubernetes.created).isEmpty();

    kubernetes.put(Claims.DISKS, Claims.disk("Retain"));
    assertThat(reconcile()).startsWith("False: the job is running");
    assertThat(job().getSpec().getTemplate().getSpec().getAffinity().getPodAffinity()).isNotNull();
  }

  @Test
  void aFailedJobIsTold() throws IOException {
    reconcile();
    kubernetes.put(
        "jobs",
        job()
            .edit()
            .withNewStatus()
            .addNewCondition()
            .withType("Failed")
            .endCondition()
            .endStatus()
            .build());

    assertThat(reconcile()).startsWith("False: the job has failed").endsWith("job/once-create");
  }

  @Test
  void theJobOfSomebodyElseDoesNotCount() {
    reconcile();
    backup.getMetadata().setUid("the uid of a new one with the same name");

    assertThat(reconcile()).contains("belongs to somebody else");
  }

  @Test
  void aHalfRestoredClusterIsNotBackedUp() throws IOException {
    cluster.getSpec().restoreFrom = new RestoreFrom();
    kubernetes.put("kvclusters", cluster);

    assertThat(reconcile()).startsWith("False: waiting");
    assertThat(kubernetes.created).isEmpty();
  }

  @Test
  void aRefusalOfTheApiServerIsTold() {
    kubernetes.refuse("/jobs", 403, "exceeded quota");

    assertThat(reconcile()).isEqualTo("False: exceeded quota");
  }
}
