package io.ringhold.operator.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.operator.api.BackupRepository;
import io.ringhold.operator.api.KvCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BackupObjectsTest {
  @Test
  void aResourceCannotPutSecretsIntoTheCommandLine() {
    var cluster = new KvCluster();
    cluster.getMetadata().setName("orders");
    var repository = new BackupRepository();
    repository.url = "s3://a/$(RINGHOLD_BACKUP_KEY)";

    var job =
        new BackupObjects(cluster, cluster, repository)
            .job("verify", List.of("--backup=$(AWS_REGION)"));

    var kv = job.getSpec().getTemplate().getSpec().getContainers().getFirst();
    assertThat(kv.getCommand()).endsWith("s3://a/$$(RINGHOLD_BACKUP_KEY)");
    assertThat(kv.getArgs()).containsExactly("--backup=$$(AWS_REGION)");
  }
}
