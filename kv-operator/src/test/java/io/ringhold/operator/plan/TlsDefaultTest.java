package io.ringhold.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.KvClusterSpec.OnOperatorUpgrade;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.TlsStage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsDefaultTest {
  private static final EnvVar OPEN = new EnvVar("RINGHOLD_ALLOW_UNAUTHENTICATED", "true", null);

  enum Loss {
    NOTHING,
    STATUS,
    SET,
    SET_AND_STATUS,
    RESOURCE
  }

  private final World world = new World(3);
  private final Run run = new Run(world);
  private final KvClusterSpec spec = world.cluster.getSpec();

  private List<EnvVar> environment() {
    return world.set().getSpec().getTemplate().getSpec().getContainers().getFirst().getEnv();
  }

  /// Leaves a cluster without TLS as the operator of 0.3.0 has made it.
  private void createAsReleased() {
    run.converge();
    spec.allowUnauthenticated = null;
    environment().remove(OPEN);
    world
        .set()
        .getSpec()
        .getVolumeClaimTemplates()
        .getFirst()
        .getMetadata()
        .getAnnotations()
        .remove("ringhold.io/tls-by-default");
    world.disks.values().forEach(disk -> disk.marks.clear());
  }

  private void createAgainWithoutAChoice() {
    world.createAgain();
    spec.tls = null;
    spec.allowUnauthenticated = null;
  }

  private void requireTls() {
    run.converge(() -> {
      if (world.objects.containsKey("StatefulSetorders")) {
        assertThat(world.stage()).isEqualTo(TlsStage.REFUSE);
      }
    });
    assertThat(spec.tls).isNotNull();
    assertThat(environment()).doesNotContain(OPEN);
  }

  private void requirePlaintext() {
    run.converge();
    assertThat(spec.tls).isNull();
    assertThat(world.stage()).isEqualTo(TlsStage.OFF);
    assertThat(environment()).containsOnlyOnce(OPEN);
  }

  @Test
  void aNewClusterNeverRunsWithoutTls() {
    spec.allowUnauthenticated = null;
    requireTls();
  }

  @Test
  void aWriteOfTheSpecThatFailsDoesNotMakeTheClusterAnExistingOne() {
    spec.allowUnauthenticated = false;
    world.report(world.seen(), Planner.next(world.seen()));
    requireTls();
  }

  @Test
  void aNewClusterCanDeclineTls() {
    requirePlaintext();
  }

  @ParameterizedTest
  @EnumSource
  void aClusterOfTheLastReleaseKeepsItsProtocol(Loss loss) {
    createAsReleased();
    switch (loss) {
      case NOTHING -> {}
      case STATUS -> world.cluster.setStatus(null);
      case SET -> world.objects.remove("StatefulSetorders");
      case SET_AND_STATUS -> {
        world.objects.remove("StatefulSetorders");
        world.cluster.setStatus(null);
      }
      case RESOURCE -> createAgainWithoutAChoice();
    }
    requirePlaintext();
    assertThat(run.taken).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void theVariableAloneRestartsNoPod(OnOperatorUpgrade onUpgrade) {
    createAsReleased();
    spec.rollout.onOperatorUpgrade = onUpgrade;
    requirePlaintext();
    assertThat(run.taken).isEmpty();
    assertThat(run.condition("UpdatePending").getStatus()).isEqualTo("False");
  }

  @Test
  void aDeferredTemplateGetsTheVariableToo() {
    createAsReleased();
    world
        .set()
        .getSpec()
        .getTemplate()
        .getMetadata()
        .getAnnotations()
        .put(ResourceNames.REVISION, "old");
    world.pods.clear();
    world.kubernetes();
    requirePlaintext();
    assertThat(run.taken).isEmpty();
    assertThat(run.condition("UpdatePending").getStatus()).isEqualTo("True");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aResourceThatIsMadeAnewGetsTlsUnlessItDeclinesAgain(boolean hadDeclined) {
    spec.allowUnauthenticated = hadDeclined;
    run.converge();
    createAgainWithoutAChoice();
    requireTls();
  }

  @Test
  void aResourceThatAdoptsPodsWithTlsKeepsIt() {
    spec.allowUnauthenticated = null;
    run.converge();
    world.disks.values().forEach(disk -> disk.marks.clear());
    spec.tls = null;
    world.cluster.setStatus(null);
    requireTls();
  }

  /// Its negative control is [#aClusterOfTheLastReleaseKeepsItsProtocol], whose claims have no
  /// mark.
  @Test
  void tlsThatWasAddedLaterOutlivesTheResource() {
    createAsReleased();
    spec.tls = new KvClusterSpec.Tls();
    run.converge();
    createAgainWithoutAChoice();
    requireTls();
  }
}
