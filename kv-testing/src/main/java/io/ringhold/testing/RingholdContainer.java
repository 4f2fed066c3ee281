package io.ringhold.testing;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.time.Duration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/// An empty node in a container, for Testcontainers.
public final class RingholdContainer extends GenericContainer<RingholdContainer> {
  private static final int HTTP_PORT = 7600;
  private static final int MANAGEMENT_PORT = 7700;

  // Clients and the node itself both call the address that the node advertises. So this port must
  // be the same inside and outside, and the engine cannot choose it.
  private final int grpcPort = FreePorts.base();

  /// @param image the server's image, such as `ringhold/kv-server:dev`
  public RingholdContainer(String image) {
    super(DockerImageName.parse(image));
    addFixedExposedPort(grpcPort, grpcPort);
    addExposedPorts(HTTP_PORT, MANAGEMENT_PORT);
    setWaitStrategy(
        Wait.forHttp("/q/health/ready")
            .forPort(MANAGEMENT_PORT)
            .withStartupTimeout(Duration.ofMinutes(2)));
  }

  /// The `host:port` that clients connect to.
  public String endpoint() {
    return getHost() + ":" + grpcPort;
  }

  @Override
  protected void configure() {
    addEnv("RINGHOLD_GRPC_PORT", Integer.toString(grpcPort));
    addEnv("RINGHOLD_MEMBERS", "node-0=" + endpoint() + "/127.0.0.1:7500");
    addEnv("RINGHOLD_REPLICATION", "1");
    addEnv("RINGHOLD_ALLOW_UNAUTHENTICATED", "true");
    // Images of 0.3.0 and older would refuse this file in the data directory, and ignore it here.
    addEnv("RINGHOLD_CLUSTER_INFO_DIR", "/etc/ringhold");
    withCopyToContainer(Transferable.of(""), "/etc/ringhold/init");
  }

  @Override
  protected void containerIsStarted(InspectContainerResponse container) {
    Features.await(endpoint());
  }
}
