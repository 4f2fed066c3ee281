package io.ringhold.operator.objects;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.tls.TlsKeyPair;
import java.security.SignatureException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class TlsObjectsTest {
  private static final Duration DAY = Duration.ofDays(1);

  private final KvCluster cluster = new KvCluster();
  private final Instant now = Instant.now();
  private Duration spread = KubeView.Tls.SPREAD;

  @BeforeEach
  void orders() {
    cluster.getMetadata().setName("orders");
    cluster.getMetadata().setNamespace("shop");
    cluster.getMetadata().setUid("u");
    cluster.getSpec().tls = new KvClusterSpec.Tls();
  }

  private static KubeView kube(List<HasMetadata> objects, KubeView.Tls tls) {
    return new KubeView(objects, List.of(), List.of(), List.of(), List.of(), List.of(), true, tls);
  }

  private List<HasMetadata> next(List<HasMetadata> there, Instant at) {
    return TlsObjects.of(
        cluster,
        kube(there, new KubeView.Tls(null, "{}", TlsStage.REFUSE, spread, List.of(), List.of())),
        at);
  }

  private static TlsKeyPair identity(HasMetadata secret) throws Exception {
    return TlsKeyPair.read(
        TlsObjects.text((Secret) secret, TlsObjects.CERTIFICATE),
        TlsObjects.text((Secret) secret, TlsObjects.KEY));
  }

  @Test
  void withoutTlsThereIsNothing() {
    cluster.getSpec().tls = null;
    assertThat(next(List.of(), now)).isEmpty();
    assertThat(TlsObjects.empty(cluster)).isEmpty();
  }

  @Test
  void theNodesGetACertificateThatTheAuthorityVouchesFor() throws Exception {
    List<HasMetadata> made = next(List.of(), now);
    assertThat(made)
        .extracting(object -> object.getKind() + " " + object.getMetadata().getName())
        .containsExactly(
            "Secret orders-ca", "Secret orders-tls", "Secret orders-admin", "ConfigMap orders-ca")
        .isEqualTo(
            TlsObjects.empty(cluster).stream()
                .map(object -> object.getKind() + " " + object.getMetadata().getName())
                .toList());
    X509Certificate authority = identity(made.get(0)).certificate();
    X509Certificate node = identity(made.get(1)).certificate();
    PKIXParameters trust = new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
    trust.setRevocationEnabled(false);
    assertThat(
            CertPathValidator.getInstance("PKIX")
                .validate(
                    CertificateFactory.getInstance("X.509").generateCertPath(List.of(node)), trust))
        .isNotNull();
    assertThat(node.getSubjectAlternativeNames())
        .contains(
            List.of(6, "ringhold://shop.orders/node"),
            List.of(2, "*.orders-peers.shop.svc"),
            List.of(2, "orders.shop.svc"),
            List.of(7, "127.0.0.1"));
    assertThat(identity(made.get(2)).certificate().getSubjectAlternativeNames())
        .containsExactly(List.of(6, "ringhold://shop.orders/admin"));
    assertThat(((ConfigMap) made.get(3)).getData())
        .containsEntry("ca.crt", TlsObjects.text((Secret) made.get(1), "ca.crt"))
        .containsEntry("issuers.json", "{}");
  }

  @Test
  void additionalHostsGetIntoTheCertificateOnce() throws Exception {
    List<HasMetadata> made = next(List.of(), now);
    List<String> hosts = List.of("*.example.org", "1kv.example.org", "192.0.2.1", "orders");
    requireNonNull(cluster.getSpec().tls).additionalHosts = hosts;

    List<HasMetadata> named = next(made, now);
    assertThat(identity(named.get(1)).hosts()).containsAll(hosts);
    assertThat(named.get(2)).isEqualTo(made.get(2));
    assertThat(next(named, now)).isEqualTo(named);
  }

  @Test
  void additionalHostsWaitUntilANewAuthorityIsTrusted() throws Exception {
    List<HasMetadata> withoutAuthority = next(List.of(), now).subList(1, 4);
    requireNonNull(cluster.getSpec().tls).additionalHosts = List.of("kv.example.org");

    List<HasMetadata> early = next(withoutAuthority, now.plus(DAY));
    assertThat(identity(early.get(1)).hosts()).doesNotContain("kv.example.org");
    assertThat(identity(next(early, now.plus(DAY).plus(spread)).get(1)).hosts())
        .contains("kv.example.org");
  }

  @Test
  void whatIsGoodStaysAndWhatEndsWithinAMonthIsRenewed() throws Exception {
    List<HasMetadata> made = next(List.of(), now);
    assertThat(next(made, now.plus(DAY.multipliedBy(59)))).isEqualTo(made);
    List<HasMetadata> renewed = next(made, now.plus(DAY.multipliedBy(61)));
    assertThat(renewed.get(0)).isEqualTo(made.get(0));
    assertThat(renewed.get(1)).isNotEqualTo(made.get(1));
    assertThat(identity(renewed.get(1)).certificate().getNotAfter().toInstant())
        .isAfter(now.plus(DAY.multipliedBy(150)));
  }

  /// Certificates of the old one go on until they end, and everybody trusts the new one first.
  @Test
  void aLostAuthorityIsReplacedWithoutABreak() throws Exception {
    List<HasMetadata> made = next(List.of(), now);
    List<HasMetadata> after = next(made.subList(1, 4), now);
    X509Certificate old = identity(made.get(0)).certificate();
    X509Certificate present = identity(after.get(0)).certificate();
    assertThat(present).isNotEqualTo(old);
    assertThat(identity(after.get(1)).certificate()).isEqualTo(identity(made.get(1)).certificate());
    assertThat(TlsKeyPair.certificates(TlsObjects.text((Secret) after.get(1), "ca.crt")))
        .containsExactly(present, old);

    List<HasMetadata> renewed = next(after, now.plus(DAY.multipliedBy(61)));
    identity(renewed.get(1)).certificate().verify(present.getPublicKey());
    assertThat(next(renewed, now.plus(DAY.multipliedBy(62)))).isEqualTo(renewed);
  }

  @Test
  void nobodyShowsACertificateOfAnAuthorityThatOthersMayNotKnowYet() throws Exception {
    List<HasMetadata> made = next(List.of(), now);
    Instant due = now.plus(DAY.multipliedBy(61));
    List<HasMetadata> lost = next(made.subList(1, 4), due);
    assertThat(identity(lost.get(1)).certificate()).isEqualTo(identity(made.get(1)).certificate());
    assertThat(identity(next(lost, due.plus(Duration.ofHours(1))).get(1)).certificate())
        .isNotEqualTo(identity(made.get(1)).certificate());
  }

  @Test
  void anAuthorityHasASuccessorBeforeItEnds() {
    List<HasMetadata> made = next(List.of(), now);
    assertThat(next(made, now.plus(DAY.multipliedBy(3200))).get(0)).isEqualTo(made.get(0));
    assertThat(next(made, now.plus(DAY.multipliedBy(3400))).get(0)).isNotEqualTo(made.get(0));
  }

  @Test
  void aCertificateOfAStrangerIsReplaced() {
    List<HasMetadata> made = next(List.of(), now);
    List<HasMetadata> others = next(List.of(), now);
    assertThat(next(List.of(made.get(0), made.get(1), others.get(2)), now).get(2))
        .isNotEqualTo(others.get(2));
  }

  @Test
  void aSecretOfTheUserIsUsedAsItIs() {
    Secret theirs = (Secret) next(List.of(), now).get(1);
    KvClusterSpec.Tls tls = new KvClusterSpec.Tls();
    tls.secretName = "mine";
    cluster.getSpec().tls = tls;
    assertThat(
            TlsObjects.of(
                cluster,
                kube(
                    List.of(),
                    new KubeView.Tls(theirs, null, TlsStage.REFUSE, spread, List.of(), List.of())),
                now))
        .singleElement()
        .isInstanceOfSatisfying(
            ConfigMap.class, trust -> assertThat(trust.getData()).containsOnlyKeys("ca.crt"));
    assertThat(StatefulSets.of(cluster, 3, 3).toString())
        .contains("mine")
        .doesNotContain("orders-tls");
  }

  @Test
  void aRotationReplacesEverythingWhilePodsWithOlderFilesStillTrustEachOther() throws Exception {
    List<List<HasMetadata>> minutes = new ArrayList<>(List.of(next(List.of(), now)));
    requireNonNull(cluster.getSpec().tls).rotateTime = now.plusSeconds(90).toString();
    for (int minute = 1; minute <= 15; minute++) {
      minutes.add(next(minutes.getLast(), now.plusSeconds(60L * minute)));
    }

    assertThat(identity(minutes.getLast().getFirst()).certificate().getSubjectX500Principal())
        .isNotEqualTo(
            identity(minutes.getFirst().getFirst()).certificate().getSubjectX500Principal());
    assertThat(minutes.get(1)).as("before its time").isEqualTo(minutes.getFirst());
    for (int late = 0; late + 4 < minutes.size(); late++) {
      assertThat(trusts(minutes.get(late), minutes.get(late + 4).get(1))).isTrue();
      assertThat(trusts(minutes.get(late + 4), minutes.get(late).get(1))).isTrue();
    }
    assertThat(trusts(minutes.getLast(), minutes.getFirst().get(1))).isFalse();
    assertThat(trusts(minutes.getLast(), minutes.getFirst().get(2))).isFalse();
    assertThat(next(minutes.getLast(), now.plus(DAY))).isEqualTo(minutes.getLast());
  }

  @Test
  void eachStepOfARotationWaitsAsLongAsFilesNeedToReachThePods() throws Exception {
    spread = Duration.ofMinutes(20);
    List<HasMetadata> made = next(List.of(), now);
    Instant begin = now.plus(DAY);
    requireNonNull(cluster.getSpec().tls).rotateTime = begin.toString();

    List<HasMetadata> published = next(made, begin);
    assertThat(next(published, begin.plus(Duration.ofMinutes(19)))).isEqualTo(published);
    List<HasMetadata> replaced = next(published, begin.plus(Duration.ofMinutes(20)));
    assertThat(replaced).isNotEqualTo(published);
    assertThat(trusts(next(replaced, begin.plus(Duration.ofMinutes(39))), made.get(1))).isTrue();
    assertThat(trusts(next(replaced, begin.plus(Duration.ofMinutes(40))), made.get(1))).isFalse();
  }

  private static boolean trusts(List<HasMetadata> objects, HasMetadata shown) throws Exception {
    for (var authority :
        TlsKeyPair.certificates(TlsObjects.text((Secret) objects.get(1), "ca.crt"))) {
      try {
        identity(shown).certificate().verify(authority.getPublicKey());
        return true;
      } catch (SignatureException _) {
        // Try the next one.
      }
    }
    return false;
  }

  @Test
  void podsGoToTlsOneStageAtATime() {
    UnaryOperator<TlsStage> restarted =
        lowest ->
            TlsStage.of(
                StatefulSets.of(cluster, 3, 3, 3, TlsStage.next(cluster, lowest))
                    .getSpec()
                    .getTemplate()
                    .getSpec());

    assertThat(Stream.iterate(TlsStage.OFF, restarted).limit(4)).containsExactly(TlsStage.values());
    requireNonNull(cluster.getSpec().tls).allowPlaintext = true;
    assertThat(Stream.of(TlsStage.ACCEPT, TlsStage.REFUSE).map(restarted))
        .containsOnly(TlsStage.ACCEPT);
  }

  @Test
  void aRotationWithAnEarlierTimeAlsoReplacesWhatTheOldAuthorityIssuedSince() throws Exception {
    Instant later = now.plus(DAY.multipliedBy(61));
    List<HasMetadata> renewed = next(next(List.of(), now), later);
    requireNonNull(cluster.getSpec().tls).rotateTime = now.plus(DAY).toString();

    List<HasMetadata> after = renewed;
    for (int minute = 0; minute <= 10; minute += 5) {
      after = next(after, later.plusSeconds(60L * minute));
    }

    assertThat(trusts(after, renewed.get(1))).isFalse();
  }
}
