package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.ringhold.operator.objects.Services;
import io.ringhold.operator.objects.TlsStage;
import io.ringhold.operator.observe.ObservedState;
import java.util.Optional;

/// Plans the Service for clients outside of Kubernetes. It never leads to a member that accepts
/// callers without TLS.
final class ExternalService {
  private ExternalService() {}

  static Optional<Plan> open(ObservedState seen) {
    return Optional.ofNullable(seen.spec().external)
        .filter(_ -> seen.kube().tls().lowest() == TlsStage.REFUSE)
        .flatMap(access -> ObjectSync.sync(seen, Services.external(seen.cluster(), access)));
  }

  static Optional<Plan> close(ObservedState seen) {
    return seen.kube().objects().stream()
        .filter(there -> seen.spec().external == null && Services.isExternal(seen.cluster(), there))
        .findAny()
        .flatMap(service -> delete(seen, service));
  }

  private static Optional<Plan> delete(ObservedState seen, HasMetadata service) {
    if (service.isMarkedForDeletion()) {
      // A cloud can take long to remove its load balancer, so only plain text waits for that.
      return Optional.ofNullable(seen.spec().tls)
          .filter(tls -> tls.allowPlaintext)
          .map(_ -> ObjectSync.awaitGone(service));
    }
    String name = service.getMetadata().getName();
    return Optional.of(
        Plan.act(
            new Action.DeleteService(name, service.getMetadata().getUid()),
            Operation.Type.Repair,
            "",
            "DeleteService",
            "deletes Service " + name));
  }
}
