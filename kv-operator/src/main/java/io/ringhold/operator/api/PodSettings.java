package io.ringhold.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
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
@ValidationRule(
    value =
        "!has(self.volumes) || self.volumes.all(v, !(v.name in ['data', 'cluster-info', 'tmp', 'tls']))",
    message = "the volumes data, cluster-info, tmp and tls belong to the operator")
@ValidationRule(
    value =
        "!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name == m.name))",
    message = "each of volumeMounts needs the name of one of volumes")
@ValidationRule(
    value =
        "!has(self.volumeMounts) || self.volumeMounts.all(m, !m.mountPath.matches('^/*(data|tmp|opt/ringhold|etc/ringhold(-tls)?)(/|$)'))",
    message =
        "a mount in /data, /tmp, /opt/ringhold, /etc/ringhold or /etc/ringhold-tls would hide the server's files")
@ValidationRule(
    value = "!has(self.sidecars) || self.sidecars.all(c, c.name != 'kv-server' && has(c.image))",
    message = "a sidecar needs an image, and another name than kv-server")
@ValidationRule(
    value =
        "!has(self.sidecars) || self.sidecars.all(c, !has(c.volumeMounts) || c.volumeMounts.all(m, m.name == 'tmp' || (m.name == 'data' && has(m.readOnly) && m.readOnly) || (has(self.volumes) && self.volumes.exists(v, v.name == m.name))))",
    message = "a sidecar can mount your volumes, tmp, and data with readOnly: true")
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

  /// Name of the PriorityClass of the pods. If not set, Kubernetes uses its default class.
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

  /// Rules for the scheduler, as in `kubectl explain pod.spec.affinity`. The rule of topology.hosts
  /// is added to them.
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public @Nullable Affinity affinity;

  /// Additional volumes, as in `kubectl explain pod.spec.volumes`.
  @Size(max = 16)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public List<Volume> volumes = List.of();

  /// The server's mounts of pod.volumes, as in `kubectl explain pod.spec.containers.volumeMounts`.
  @Size(max = 16)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public List<VolumeMount> volumeMounts = List.of();

  /// Additional containers, as in `kubectl explain pod.spec.containers`. One without a
  /// securityContext gets that of the server. A member is ready only while its sidecars are.
  @Size(max = 8)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public List<Container> sidecars = List.of();
}
