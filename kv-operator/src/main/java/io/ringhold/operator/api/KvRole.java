package io.ringhold.operator.api;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/// A role in a KvCluster of the same namespace. The role has the name of this resource.
@Group("ringhold.io")
@Version("v1alpha1")
@AdditionalPrinterColumn(name = "Cluster", jsonPath = ".spec.cluster")
@AdditionalPrinterColumn(name = "Ready", jsonPath = ".status.conditions[0].status")
@AdditionalPrinterColumn(name = "Status", jsonPath = ".status.conditions[0].message")
public final class KvRole extends CustomResource<KvRoleSpec, AccessStatus> implements Namespaced {
  private static final long serialVersionUID = 1L;
}
