package io.ringhold.operator.backup;

import static io.ringhold.operator.observe.Resources.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.BackupPodSettings;
import io.ringhold.operator.observe.Call;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RepositoryClaimsTest extends WithSchedule {
  RepositoryClaimsTest() throws IOException {
    kubernetes.put(Claims.DISKS, Claims.disk("Retain"));
  }

  @Test
  void allPodsGetTheSettingsAndTheClaimWhichIsOnlyRead() throws IOException {
    schedule.getSpec().repository.volume = Claims.volume("backups");
    schedule.getSpec().pod = new BackupPodSettings();
    schedule.getSpec().pod.priorityClassName = "low";
    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteOnce"));

    reconcile();

    for (String verb : List.of("create", "verify", "follow")) {
      assertThat(spec(verb).findPath("claimName").asText()).isEqualTo("backups");
      assertThat(spec(verb).findPath("priorityClassName").asText()).isEqualTo("low");
      assertThat(spec(verb).findValues("podAffinity")).hasSize(1);
    }
    assertThat(kubernetes.takeCalls())
        .filteredOn(call -> call.resource().equals(Claims.KINDS))
        .extracting(Call::verb)
        .containsExactly("get");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          other         | ReadWriteOnce    | Filesystem | Bound   | Unfinished | does not exist
          backups       | ReadWriteOnce    | Filesystem | Pending | Unfinished | is not bound
          backups       | ReadWriteOnce    | Filesystem | Lost    | Blocked    | has lost its volume
          backups       | ReadWriteOnce    | Block      | Bound   | Blocked    | is a block device
          backups       | ReadWriteOncePod | Filesystem | Bound   | Blocked    | continuous: false
          backups       | ReadOnlyMany     | Filesystem | Bound   | Blocked    | is ReadOnlyMany
          data-orders-0 | ReadWriteOnce    | Filesystem | Bound   | Blocked    | can belong to a member
          data-carts-7  | ReadWriteOnce    | Filesystem | Bound   | Blocked    | can belong to a member
          """)
  void anUnusableClaimIsToldAndNothingChanges(
      String name, String access, String mode, String phase, String reason, String words)
      throws IOException {
    schedule.getSpec().repository.volume = Claims.volume(name);
    var claim = Claims.bound(access);
    claim.getSpec().setVolumeMode(mode);
    claim.getStatus().setPhase(phase);
    kubernetes.put(Claims.KINDS, claim);

    assertThat(reconcile()).startsWith("False: the PersistentVolumeClaim " + name).contains(words);
    assertThat(schedule.getStatus().conditions.getFirst().getReason()).isEqualTo(reason);
    assertThat(kubernetes.takeCalls()).noneMatch(Call::isWrite);
    assertThat(shipperGauge()).isZero();
  }

  @Test
  void aClaimThatWaitsForItsFirstPodGetsOneUnlessItIsBeingDeleted() throws IOException {
    schedule.getSpec().repository.volume = Claims.volume("backups");
    var claim = unbound();
    kubernetes.put(Claims.KINDS, claim);
    var disk = disks().withReclaimPolicy("Retain");
    kubernetes.put("storageclasses", disk.withVolumeBindingMode("Immediate").build());
    assertThat(reconcile()).contains("is not bound");

    kubernetes.put("storageclasses", disk.withVolumeBindingMode("WaitForFirstConsumer").build());
    assertThat(reconcile()).startsWith("False: no pod uploads the log");

    claim.getMetadata().setDeletionTimestamp(MONDAY);
    kubernetes.put(Claims.KINDS, claim);
    assertThat(reconcile()).contains("is being deleted");
  }

  @Test
  void withoutTheLogAClaimForOnePodIsEnough() throws IOException {
    schedule.getSpec().repository.volume = Claims.volume("backups");
    schedule.getSpec().continuous = false;
    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteOncePod"));

    assertThat(reconcile()).startsWith("False: the first backup is running");
  }

  @Test
  void aSecondRequiredPodAffinityIsRefusedOnlyWhereThePodsMustShareAMachine() throws IOException {
    schedule.getSpec().repository.volume = Claims.volume("backups");
    schedule.getSpec().pod =
        Serialization.unmarshal(
            "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack}]}}",
            BackupPodSettings.class);
    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteOnce"));
    assertThat(reconcile()).contains("could never start");

    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteMany"));
    reconcile();
    assertThat(spec("follow").findValuesAsText("topologyKey")).containsExactly("rack");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Delete", "Recycle"})
  void aClaimThatIsDeletedWithItsNamespaceIsRefusedUnlessTheUserAcceptsThat(String policy)
      throws IOException {
    var volume = Claims.volume("backups");
    schedule.getSpec().repository.volume = volume;
    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteMany"));
    kubernetes.put(Claims.DISKS, Claims.disk(policy));

    assertThat(reconcile())
        .contains(policy, "kubectl patch pv disk-1", "allowDeletionWithNamespace");
    assertThat(reason()).isEqualTo("Blocked");
    assertThat(kubernetes.takeCalls()).noneMatch(Call::isWrite);
    assertThat(shipperGauge()).isZero();

    volume.allowDeletionWithNamespace = true;
    assertThat(reconcile()).doesNotContain("PersistentVolumeClaim");
    assertThat(spec("create").findPath("claimName").asText()).isEqualTo("backups");
  }

  @Test
  void theClassDecidesOnlyUntilTheClaimHasAVolume() throws IOException {
    schedule.getSpec().repository.volume = Claims.volume("backups");
    var claim = unbound();
    kubernetes.put(Claims.KINDS, claim);
    kubernetes.put(
        "storageclasses",
        disks().withVolumeBindingMode("WaitForFirstConsumer").withReclaimPolicy("Delete").build());
    assertThat(reconcile()).contains("StorageClass disk", "allowDeletionWithNamespace");
    assertThat(kubernetes.takeCalls()).noneMatch(Call::isWrite);

    claim.getSpec().setVolumeName("disk-1");
    claim.getStatus().setPhase("Bound");
    kubernetes.put(Claims.KINDS, claim);
    assertThat(reconcile()).startsWith("False: no pod uploads the log");
  }

  @Test
  void aVolumeThatCannotBeReadIsNotTrusted() throws IOException {
    var volume = Claims.volume("backups");
    schedule.getSpec().repository.volume = volume;
    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteMany"));
    kubernetes.refuse("/persistentvolumes/", 403, "forbidden");
    assertThat(reconcile()).contains("may not read", "allowDeletionWithNamespace");
    assertThat(kubernetes.takeCalls()).noneMatch(Call::isWrite);

    volume.allowDeletionWithNamespace = true;
    assertThat(reconcile()).startsWith("False: no pod uploads the log");
  }

  /// So it is after an upgrade from an operator that did not check the reclaim policy.
  @Test
  void aScheduleThatAlreadyWritesToSuchAClaimGoesOnButIsNotReady() throws IOException {
    schedule.getSpec().repository.volume = Claims.volume("backups");
    kubernetes.put(Claims.KINDS, Claims.bound("ReadWriteMany"));
    reconcile();
    shippersAvailable(1);
    kubernetes.put(Claims.DISKS, Claims.disk("Delete"));
    backedUp(MONDAY, MONDAY);
    schedule.getSpec().keep = 3;

    assertThat(reconcile()).startsWith("False: backups go on").contains("kubectl patch pv disk-1");
    assertThat(reason()).isEqualTo("Blocked");
    assertThat(spec("create").toString()).contains("--keep=3");
    assertThat(spec("create").path("suspend").asBoolean()).isFalse();
    assertThat(schedule.getStatus().lastBackup).isEqualTo(MONDAY);
    assertThat(shipperGauge()).isOne();

    kubernetes.put(Claims.KINDS, named(Claims.bound("ReadWriteMany"), "others"));
    schedule.getSpec().repository.volume = Claims.volume("others");
    kubernetes.takeCalls();
    assertThat(reconcile()).startsWith("False: the PersistentVolumeClaim others");
    assertThat(kubernetes.takeCalls()).noneMatch(Call::isWrite);
  }

  @Test
  void aNewClaimOfTheSameNameHasNoBackups() throws IOException {
    schedule.getSpec().repository.volume = Claims.volume("backups");
    schedule.getSpec().continuous = false;
    var claim = Claims.bound("ReadWriteMany");
    kubernetes.put(Claims.KINDS, claim);
    reconcile();
    backedUp("2001-01-01T00:00:00Z", "2001-01-01T00:00:00Z");
    assertThat(reconcile()).startsWith("True");

    claim.getMetadata().setUid("another");
    kubernetes.put(Claims.KINDS, claim);
    assertThat(reconcile()).startsWith("False: the first backup is running");
  }

  private static PersistentVolumeClaim unbound() {
    var claim = Claims.bound("ReadWriteOnce");
    claim.getSpec().setStorageClassName("disk");
    claim.getSpec().setVolumeName(null);
    claim.getStatus().setPhase("Pending");
    return claim;
  }

  private static StorageClassBuilder disks() {
    return new StorageClassBuilder().withNewMetadata().withName("disk").endMetadata();
  }
}
