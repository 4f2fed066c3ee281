package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import org.jspecify.annotations.Nullable;

/// Where the backups of one cluster are stored.
public final class BackupRepository {
  /// The URL names the bucket and a prefix in it, for example s3://backups/orders.
  @Required
  @Pattern("^s3://[^/]+.*$")
  @Size(max = 1024)
  public String url = "";

  /// A Secret with RINGHOLD_BACKUP_KEY, which encrypts the backups. It can also have
  /// AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL. Keep a copy of the
  /// key outside of Kubernetes.
  @Required
  @Pattern(ObjectName.PATTERN)
  @Size(min = 1, max = 253)
  public String secretName = "";

  /// The pods run as this service account. Set it if your cloud gives them access to the bucket by
  /// their identity.
  @Pattern(ObjectName.OR_EMPTY)
  @Size(max = 253)
  public @Nullable String serviceAccountName;

  /// A ConfigMap whose ca.crt has the CA that signed the S3 server's certificate, as PEM. Set it if
  /// that CA is a private one.
  @Pattern(ObjectName.PATTERN)
  @Size(min = 1, max = 253)
  public @Nullable String caConfigMapName;

  /// HOST:PORT of an HTTP proxy that needs no login. The pods use it for HTTPS, except for names
  /// that end in .svc or .cluster.local.
  @Pattern("^[-.0-9A-Za-z]+:[0-9]{1,5}$")
  @Size(max = 259)
  public @Nullable String proxy;
}
