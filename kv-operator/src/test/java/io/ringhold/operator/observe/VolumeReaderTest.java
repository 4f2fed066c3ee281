package io.ringhold.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.KubeView.Expansion;
import io.ringhold.operator.objects.KubeView.NodeLabel;
import io.ringhold.operator.objects.VolumeSpec;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Claims, volumes and machines, as Kubernetes and its storage drivers write them.
final class VolumeReaderTest {
  private static final String OLD_ERROR =
      "{type: ControllerResizeError, status: 'True', message: quota}";
  private static final String NODE_ERROR = "{type: NodeResizeError, status: 'True', message: '%s'}";

  private final ApiServer kubernetes = new ApiServer();
  private final KvClusterSpec.Storage storage = new KvClusterSpec.Storage();

  VolumeReaderTest() throws IOException {}

  @AfterEach
  void end() {
    kubernetes.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kubernetes.io/hostname",
        "topology.topolvm.io/node",
        "openebs.io/nodeid",
        "example.org/host"
      })
  void aVolumeIsTiedToAMachineByAKnownOrAConfiguredLabel(String key) {
    assertThat(
            machineOf(
                "[{matchExpressions: [{key: zone, operator: In, values: [a]}, {key: %s, operator: In, values: [m1]}]}]"
                    .formatted(key)))
        .contains(new NodeLabel(key, "m1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [a]}]}]",
        "[{matchExpressions: [{key: topology.gke.io/zone, operator: In, values: [a]}]}]",
        "[{matchExpressions: [{key: example.org/hall, operator: In, values: [gone]}]}]",
        "[{matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [m1]}]}]",
        "[{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [m1, m2]}]}]",
        "[{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [m1]}]}, {matchExpressions: [{key: zone, operator: In, values: [a]}]}]"
      })
  void aVolumeThatSeveralMachinesCanReachIsTiedToNone(String terms) {
    assertThat(machineOf(terms)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          labels: {app.kubernetes.io/managed-by: kv-operator}|volumeName: v|false|false|false
          name: a|volumeName: v|true|false|false
          labels: {app.kubernetes.io/managed-by: kv-operator}|dataSource: {name: s}|true|false|false
          ownerReferences: [{kind: StatefulSet}]|volumeName: v|true|true|false
          annotations: {ringhold.io/founded: 'true'}|volumeName: v|true|false|true
          """)
  void theOriginOfAClaimIsRead(
      String metadata, String spec, boolean provided, boolean ownedBySet, boolean founded) {
    var claim =
        Serialization.unmarshal(
            "---\n{metadata: {%s}, spec: {%s, resources: {requests: {storage: 10Gi}}}, status: {}}"
                .formatted(metadata, spec),
            PersistentVolumeClaim.class);
    claim.getMetadata().setName("data-orders-0");
    KubeView.Volume volume =
        new VolumeReader(new LiveKubeReader(kubernetes.client()), storage, List.of(), List.of())
            .read(claim);
    assertThat(List.of(volume.provided(), volume.ownedBySet(), volume.showsFounding()))
        .containsExactly(provided, ownedBySet, founded);
  }

  private static Optional<NodeLabel> machineOf(String terms) {
    var machines =
        List.of(
            new KubeView.Machine(
                "m2", Map.of("example.org/host", "m2", "example.org/hall", "1"), "", false),
            new KubeView.Machine(
                "m3", Map.of("example.org/host", "m3", "example.org/hall", "1"), "", false));
    return new LocalVolumes(List.of("example.org/host", "example.org/hall"), machines)
        .machineOf(
            parse(
                "spec: {nodeAffinity: {required: {nodeSelectorTerms: %s}}}".formatted(terms),
                PersistentVolume.class));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{name: other, labels: {openebs.io/nodeid: m1}} | true",
        "{name: m1} | true",
        "{name: m1.example.org, labels: {kubernetes.io/hostname: m1}} | true",
        "{name: m2, labels: {openebs.io/nodeid: m2}} | false"
      })
  void aMachineMayHoldAVolumeBeforeItsDriverHasLabelledIt(String metadata, boolean matches) {
    Node node = parse("{metadata: %s, spec: {}}".formatted(metadata), Node.class);
    assertThat(MachineReader.read(node).matches(new NodeLabel("openebs.io/nodeid", "m1")))
        .isEqualTo(matches);
  }

  @Test
  void aMachineThatItsCloudHasNotLabelledHasNoZoneYet() {
    String node = "{metadata: {name: m}, spec: {taints: [%s]}}";
    String taint = "{key: node.cloudprovider.kubernetes.io/uninitialized}";
    assertThat(MachineReader.read(parse(node.formatted(taint), Node.class)).zone()).isNull();
    assertThat(MachineReader.read(parse(node.formatted(""), Node.class)).zone()).isEmpty();
  }

  @Test
  void theStepsAndFailuresOfAnExpansionAreRead() {
    assertThat(read("conditions: [{type: Resizing, status: 'True'}]").expansion())
        .isEqualTo(new Expansion.Possible(""));
    assertThat(
            read("conditions: [{type: FileSystemResizePending, status: 'True', lastTransitionTime: '1970-01-01T00:00:00Z'}]")
                .expansion())
        .isEqualTo(new Expansion.FileSystemPending(Instant.EPOCH));
    String error = "conditions: [{type: ControllerResizeError, status: 'True', message: quota}]";
    assertThat(read(error).expansion()).isEqualTo(new Expansion.Possible("quota"));
    assertThat(
            read(error + ", allocatedResourceStatuses: {storage: ControllerResizeInfeasible}")
                .expansion())
        .isEqualTo(new Expansion.Infeasible("quota"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"NodeResizePending", "NodeResizeInProgress", "NodeResizeInfeasible"})
  void theKubeletsErrorCountsAlthoughOlderConditionsStay(String state) {
    assertThat(onNode(state, OLD_ERROR, NODE_ERROR.formatted("resize2fs failed")))
        .isEqualTo(new Expansion.FileSystemFailing("resize2fs failed"));
  }

  @Test
  void anAttemptOfTheKubeletWithoutAnAnswerDoesNotAskForARestart() {
    assertThat(onNode("NodeResizeInProgress")).isEqualTo(new Expansion.FileSystemGrowing());
  }

  @Test
  void errorsThatDoNotPreventAMountLeaveTheFileSystemPending() {
    Expansion pending = new Expansion.FileSystemPending(Instant.EPOCH);
    assertThat(onNode("NodeResizePending", OLD_ERROR)).isEqualTo(pending);
    String inUse = NODE_ERROR.formatted("rpc error: code = FailedPrecondition desc = in use");
    assertThat(onNode("NodeResizeInProgress", inUse)).isEqualTo(pending);
  }

  @Test
  void onlyAClassThatExistsAndAllowsItLetsAVolumeGrow() throws IOException {
    storage.size = new Quantity("20Gi");
    storage.storageClassName = "fast";
    assertThat(reader().storageClassExists()).isFalse();
    assertThat(read("phase: Bound").expansion()).isEqualTo(new Expansion.Unsupported());
    kubernetes.put(
        "storageclasses",
        parse("{metadata: {name: fast}, allowVolumeExpansion: true}", StorageClass.class));
    assertThat(reader().storageClassExists()).isTrue();
    assertThat(read("phase: Bound").expansion()).isEqualTo(new Expansion.Possible(""));
  }

  @Test
  void aClaimThatNamesItsVolumeIsNotUnbound() {
    PersistentVolumeClaim claim = claim("phase: Pending");
    assertThat(reader().read(claim).unbound()).isTrue();
    claim.getSpec().setVolumeName("restored-by-hand");
    assertThat(reader().read(claim).unbound()).isFalse();
  }

  @Test
  void theNoteOfAClaimIsReadBackAndAMalformedOneIsIgnored() {
    PersistentVolumeClaim claim = claim("phase: Bound");
    for (VolumeSpec noted :
        List.of(new VolumeSpec(7, null), new VolumeSpec(7, ""), new VolumeSpec(7, "fast"))) {
      claim.getMetadata().setAnnotations(Map.of("ringhold.io/storage", noted.annotation()));
      assertThat(reader().read(claim).noted()).isEqualTo(noted);
    }
    claim.getMetadata().setAnnotations(Map.of("ringhold.io/storage", "large"));
    assertThat(reader().read(claim).noted()).isNull();
  }

  /// Reads a claim whose device has grown.
  private Expansion onNode(String state, String... errors) {
    return read("allocatedResourceStatuses: {storage: %s}, conditions: [{type: FileSystemResizePending, status: 'True', lastTransitionTime: '1970-01-01T00:00:00Z'}, %s]"
            .formatted(state, String.join(", ", errors)))
        .expansion();
  }

  private KubeView.Volume read(String status) {
    return reader().read(claim(status));
  }

  private VolumeReader reader() {
    return new VolumeReader(new LiveKubeReader(kubernetes.client()), storage, List.of(), List.of());
  }

  private static PersistentVolumeClaim claim(String status) {
    return parse(
        "{metadata: {name: data-orders-0}, spec: {storageClassName: fast, resources: {requests: {storage: 10Gi}}}, status: {%s}}"
            .formatted(status),
        PersistentVolumeClaim.class);
  }

  private static <T> T parse(String yaml, Class<T> type) {
    return Serialization.unmarshal("---\n" + yaml, type);
  }
}
