package io.ringhold.operator.api;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/// A user of a KvCluster of the same namespace. It logs in with a service account, or with the name
/// of this resource and a password.
@Group("ringhold.io")
@Version("v1alpha1")
@ValidationRule(
    value = "!(self.metadata.name in ['admin', 'node', 'anonymous'])",
    message = "the names admin, node and anonymous are reserved")
@AdditionalPrinterColumn(name = "Cluster", jsonPath = ".spec.cluster")
@AdditionalPrinterColumn(name = "Ready", jsonPath = ".status.conditions[0].status")
@AdditionalPrinterColumn(name = "Status", jsonPath = ".status.conditions[0].message")
public final class KvUser extends CustomResource<KvUserSpec, AccessStatus> implements Namespaced {
  private static final long serialVersionUID = 1L;
}
