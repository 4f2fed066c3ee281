package io.ringhold.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Additional settings of the pods. A change restarts the members one by one.
@ValidationRule(
    value =
        "self.labels.all(k, !k.startsWith('app.kubernetes.io/') && !k.startsWith('ringhold.io/'))",
    message = "labels under app.kubernetes.io/ and ringhold.io/ belong to the operator")
@ValidationRule(
    value = "self.env.all(e, !e.name.startsWith('RINGHOLD_'))",
    message = "RINGHOLD_ variables are set by the operator; see spec.settings")
public final class PodSettings {
  /// Additional labels. You cannot use the prefixes app.kubernetes.io/ and ringhold.io/.
  @Default("{}")
  @Size(max = 32)
  public Map<String, String> labels = Map.of();

  /// Additional annotations.
  @Default("{}")
  @Size(max = 32)
  public Map<String, String> annotations = Map.of();

  /// Labels that a machine must have to run a member.
  @Default("{}")
  @Size(max = 32)
  public Map<String, String> nodeSelector = Map.of();

  /// Taints of machines that the pods tolerate, as in `kubectl explain pod.spec.tolerations`.
  @Default("[]")
  @Size(max = 32)
  public List<Toleration> tolerations = List.of();

  /// Name of the PriorityClass of the pods. If not set, the default class of Kubernetes.
  @Size(max = 253)
  public @Nullable String priorityClassName;

  /// Additional environment variables of the server, as in `kubectl explain
  /// pod.spec.containers.env`. You cannot set variables that begin with RINGHOLD_.
  @Default("[]")
  @Size(max = 64)
  public List<EnvVar> env = List.of();

  /// Seconds that a pod has to stop before it is killed. It passes its leaderships on and closes
  /// its data in this time.
  @Default("60")
  @Min(30)
  @Max(3600)
  public int terminationGracePeriodSeconds = 60;

  /// If true, the pods of members and backups name no user and no group, so that the platform can
  /// assign them. OpenShift needs this. If false, they run as user and group 10001.
  @Default("false")
  // The hash of a cluster's wish must stay what an operator without this field has written.
  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  public boolean assignedUser;
}
