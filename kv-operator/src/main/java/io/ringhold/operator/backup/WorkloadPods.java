package io.ringhold.operator.backup;

import static java.util.Comparator.comparing;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringhold.operator.objects.BackupObjects;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Reads what `kv backup` has reported in the pods of a Job, a CronJob or a Deployment.
record WorkloadPods(KubernetesClient client, HasMetadata workload) {
  private static final String KV_PREFIX = "kv: ";

  /// What the kubelet puts before the output of a probe, in its event.
  private static final String PROBE_PREFIX = "Readiness probe failed: ";

  /// Returns how the newest pod in this phase has ended. It is empty if that pod is gone.
  Optional<ContainerStateTerminated> lastEnd(String phase) {
    return newest(pod -> phase.equals(pod.getStatus().getPhase()))
        .flatMap(WorkloadPods::kv)
        .map(ContainerStatus::getState)
        .map(ContainerState::getTerminated);
  }

  /// Returns the warnings and errors in the end of the log that Kubernetes keeps after a failure.
  static List<String> complaints(ContainerStateTerminated end) {
    return requireNonNullElse(end.getMessage(), "")
        .lines()
        .filter(line -> line.startsWith(KV_PREFIX))
        .map(line -> line.substring(KV_PREFIX.length()))
        .toList();
  }

  /// Says why the Deployment of `kv backup follow` has no ready pod.
  String whyNothingIsRestorable() {
    Optional<Pod> pod = newest(one -> !one.isMarkedForDeletion());
    Optional<ContainerStatus> kv = pod.flatMap(WorkloadPods::kv);
    if (kv.map(ContainerStatus::getState).map(ContainerState::getRunning).isPresent()) {
      return "nothing new can be restored%s. See: kubectl logs %s"
          .formatted(
              because(probeOutput(pod.orElseThrow())), pod.orElseThrow().getMetadata().getName());
    }
    Optional<String> lastComplaint =
        kv.map(ContainerStatus::getLastState)
            .map(ContainerState::getTerminated)
            .flatMap(end -> complaints(end).reversed().stream().findFirst());
    return "no pod uploads the log, so nothing new can be restored%s. See: kubectl describe deployments,pods -l app.kubernetes.io/component=%s"
        .formatted(because(lastComplaint), workload.getMetadata().getName());
  }

  private static String because(Optional<String> sentence) {
    return sentence.map(text -> ": " + text.strip().replaceFirst("\\.$", "")).orElse("");
  }

  /// Only events have the output of a probe. After 25 events about a pod, its kubelet sends one
  /// every five minutes, so the output can be that old.
  private Optional<String> probeOutput(Pod pod) {
    try {
      return client
          .v1()
          .events()
          .inNamespace(pod.getMetadata().getNamespace())
          .withField("involvedObject.uid", pod.getMetadata().getUid())
          .list()
          .getItems()
          .stream()
          .filter(event -> String.valueOf(event.getMessage()).contains(PROBE_PREFIX))
          .max(comparing(event -> requireNonNullElse(event.getLastTimestamp(), "")))
          .map(Event::getMessage)
          .map(message -> message.split(PROBE_PREFIX, 2)[1]);
    } catch (KubernetesClientException e) {
      // A custom role may forbid listing events. The condition then only lacks the reason.
      if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Optional<Pod> newest(Predicate<Pod> counts) {
    return client
        .pods()
        .inNamespace(workload.getMetadata().getNamespace())
        .withLabels(BackupObjects.selectorOf(workload.getMetadata().getName()))
        .list()
        .getItems()
        .stream()
        .filter(counts)
        .max(comparing(pod -> pod.getMetadata().getCreationTimestamp()));
  }

  private static Optional<ContainerStatus> kv(Pod pod) {
    return pod.getStatus().getContainerStatuses().stream()
        .filter(container -> container.getName().equals("kv"))
        .findAny();
  }
}
