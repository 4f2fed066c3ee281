package io.ringhold.operator.api;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/// A cluster of Ringhold, a strongly consistent key-value store.
@Group("ringhold.io")
@Version("v1alpha1")
@ShortNames("kvc")
@Categories("all")
@ValidationRule(
    value = "size(self.metadata.name) <= 40",
    message = "a cluster's name has 40 characters at most: its pods' names are made of it")
@ValidationRule(
    value = "self.spec.maintenance.all(p, p.startsWith(self.metadata.name + '-'))",
    message = "spec.maintenance names members, as CLUSTER-0")
// A cluster without an id has no applications yet, and that is when the operator adds tls.
@ValidationRule(
    value =
        "has(oldSelf.spec.tls) || !has(self.spec.tls) || self.spec.tls.allowPlaintext || !has(oldSelf.status) || !has(oldSelf.status.clusterId)",
    message =
        "spec.tls would lock out the applications that use this cluster now. Add it with allowPlaintext: true, and set that to false when they all use TLS")
@AdditionalPrinterColumn(name = "Version", jsonPath = ".status.version")
@AdditionalPrinterColumn(
    name = "Desired",
    jsonPath = ".spec.replicas",
    type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
    name = "Ready",
    jsonPath = ".status.readyReplicas",
    type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(name = "Shards", jsonPath = ".status.shards.summary")
@AdditionalPrinterColumn(name = "Operation", jsonPath = ".status.operation.type")
@AdditionalPrinterColumn(
    name = "Available",
    jsonPath = ".status.conditions[?(@.type==\"Available\")].status")
@AdditionalPrinterColumn(name = "Status", jsonPath = ".status.message")
@AdditionalPrinterColumn(
    name = "Age",
    jsonPath = ".metadata.creationTimestamp",
    type = AdditionalPrinterColumn.Type.DATE)
public final class KvCluster extends CustomResource<KvClusterSpec, KvClusterStatus>
    implements Namespaced {
  private static final long serialVersionUID = 1L;

  @Override
  protected KvClusterSpec initSpec() {
    return new KvClusterSpec();
  }
}
