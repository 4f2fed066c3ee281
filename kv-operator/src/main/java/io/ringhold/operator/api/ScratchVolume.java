package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Quantity;
import org.jspecify.annotations.Nullable;

/// A volume on which the job rebuilds the data. It is deleted with the job's pod. If not set, the
/// job uses the disk of its machine, where Kubernetes may evict it for using too much.
@ValidationRule(
    value =
        "isQuantity(string(self.size)) && quantity(string(self.size)).isGreaterThan(quantity('0'))",
    message = "scratch.size is an amount of bytes, for example 10Gi")
public final class ScratchVolume {
  /// The size of the volume, for example 20Gi. It needs room for 2 shards and the log.
  @Required public Quantity size = new Quantity("10Gi");

  /// Storage class of the volume. If not set, Kubernetes uses its default class.
  @Pattern(ObjectName.OR_EMPTY)
  @Size(max = 253)
  public @Nullable String storageClassName;
}
