package io.ringhold.operator.observe;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.UnauthenticatedAccess;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reduces a Kubernetes Pod to the fields that the planner needs.
final class PodReader {
  /// The reasons for a waiting server container that count as stuck, rather than as starting.
  private static final List<String> STUCK =
      List.of(
          "CrashLoopBackOff",
          "ImagePullBackOff",
          "ErrImagePull",
          "ErrImageNeverPull",
          "InvalidImageName",
          "CreateContainerConfigError",
          "CreateContainerError",
          "RunContainerError");

  private PodReader() {}

  static KubeView.Pod read(Pod pod) {
    String name = pod.getMetadata().getName();
    Map<String, String> annotations = pod.getMetadata().getAnnotations();
    boolean mayBeUnreachable = mayBeUnreachable(pod);
    return new KubeView.Pod(
        ResourceNames.ordinal(name),
        name,
        pod.getMetadata().getUid(),
        pod.getSpec().getNodeName(),
        pod.getStatus().getPodIP(),
        condition(pod, "Ready").filter(c -> c.getStatus().equals("True")).isPresent(),
        pod.isMarkedForDeletion(),
        annotations == null || mayBeUnreachable
            ? ""
            : annotations.getOrDefault(ResourceNames.REVISION, ""),
        condition(pod, "PodScheduled")
            .filter(c -> c.getStatus().equals("False"))
            .map(c -> Instant.parse(c.getLastTransitionTime()))
            .orElse(null),
        mayBeUnreachable ? "it restarts without " + UnauthenticatedAccess.VARIABLE : stuck(pod),
        lastExitCode(pod),
        Instant.parse(pod.getMetadata().getCreationTimestamp()));
  }

  /// Whether the server is starting again in a pod that lacks [UnauthenticatedAccess#VARIABLE]. A
  /// restarted container keeps its variables, but can get a newer image if its tag has moved. Such
  /// a pod counts as outdated and stuck, so it is made anew while it serves nobody.
  private static boolean mayBeUnreachable(Pod pod) {
    return UnauthenticatedAccess.isMissing(pod.getSpec())
        && server(pod)
            .filter(server -> requireNonNullElse(server.getRestartCount(), 0) > 0)
            .filter(server -> !Boolean.TRUE.equals(server.getStarted()))
            .isPresent();
  }

  private static Optional<ContainerStatus> server(Pod pod) {
    return pod.getStatus().getContainerStatuses().stream()
        .filter(container -> container.getName().equals(ResourceNames.CONTAINER))
        .findFirst();
  }

  private static Optional<PodCondition> condition(Pod pod, String type) {
    return pod.getStatus().getConditions().stream()
        .filter(condition -> condition.getType().equals(type))
        .findFirst();
  }

  private static int lastExitCode(Pod pod) {
    return server(pod)
        .map(ContainerStatus::getLastState)
        .map(state -> state.getTerminated())
        .map(terminated -> terminated.getExitCode())
        .orElse(0);
  }

  private static @Nullable String stuck(Pod pod) {
    return server(pod)
        .map(ContainerStatus::getState)
        .filter(state -> state != null && state.getWaiting() != null)
        .map(state -> state.getWaiting().getReason())
        .filter(reason -> reason != null && STUCK.contains(reason))
        .orElse(null);
  }
}
