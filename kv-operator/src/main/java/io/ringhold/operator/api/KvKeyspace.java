package io.ringhold.operator.api;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/// A keyspace in a KvCluster of the same namespace. The keyspace has the name of this resource.
@ValidationRule(
    value = "size(self.metadata.name) <= 63 && !self.metadata.name.contains('.')",
    message = "the name of a keyspace has at most 63 characters, and no dot")
@Group("ringhold.io")
@Version("v1alpha1")
@AdditionalPrinterColumn(name = "Cluster", jsonPath = ".spec.cluster")
@AdditionalPrinterColumn(name = "Ready", jsonPath = ".status.conditions[0].status")
@AdditionalPrinterColumn(name = "Status", jsonPath = ".status.conditions[0].message")
public final class KvKeyspace extends CustomResource<KvKeyspaceSpec, KeyspaceStatus>
    implements Namespaced {
  private static final long serialVersionUID = 1L;
}
