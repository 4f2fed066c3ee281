package io.ringhold.server.edge.kv;

import grpc.health.v1.HealthOuterClass.HealthCheckResponse.ServingStatus;
import io.quarkus.grpc.runtime.health.GrpcHealthStorage;
import io.ringhold.api.v1.KvGrpc;
import jakarta.enterprise.context.ApplicationScoped;

/// Sets the `grpc.health.v1` status of the node and of its key-value service. By default, Quarkus
/// reports SERVING as soon as the port is open.
@ApplicationScoped
public class GrpcHealthStatus {
  private final GrpcHealthStorage health;

  GrpcHealthStatus(GrpcHealthStorage health) {
    this.health = health;
  }

  public void serving(boolean serves) {
    ServingStatus status = serves ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    health.setStatus(GrpcHealthStorage.DEFAULT_SERVICE_NAME, status);
    health.setStatus(KvGrpc.SERVICE_NAME, status);
  }
}
