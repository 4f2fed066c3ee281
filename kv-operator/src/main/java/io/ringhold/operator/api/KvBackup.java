package io.ringhold.operator.api;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/// One backup of a KvCluster. Deleting this resource does not delete the backup.
@ValidationRule(
    value = "size(self.metadata.name) <= 40",
    message = "the name can have 40 characters at most")
@Group("ringhold.io")
@Version("v1alpha1")
@AdditionalPrinterColumn(name = "Cluster", jsonPath = ".spec.cluster")
@AdditionalPrinterColumn(
    name = "Backed up",
    jsonPath = ".status.lastBackup",
    type = AdditionalPrinterColumn.Type.DATE)
@AdditionalPrinterColumn(name = "Status", jsonPath = ".status.conditions[0].message")
public final class KvBackup extends CustomResource<KvBackupSpec, BackupStatus>
    implements Namespaced {
  private static final long serialVersionUID = 1L;
}
