package io.ringhold.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringhold.server.disk.StartRefused;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExposureCheckTest {
  private static final String OPEN = "RINGHOLD_ALLOW_UNAUTHENTICATED=true";

  /// As on Debian, the machine's own name is a loopback address.
  private static final Map<String, String> NAMES =
      Map.of("localhost", "127.0.0.1", "kv0", "127.0.1.1", "kv1", "192.0.2.1");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RINGHOLD_NODE=node-0                                           | 127.0.0.1
          RINGHOLD_ALLOW_UNAUTHENTICATED=false                           | 127.0.0.1
          RINGHOLD_TLS_DIR=                                              | 127.0.0.1
          RINGHOLD_MEMBERS=node-0=localhost:1/localhost:2                | 127.0.0.1
          RINGHOLD_HOST=::1 RINGHOLD_MEMBERS=node-0=[::1]:1/[::1]:2      | ::1
          RINGHOLD_TLS_DIR=tls RINGHOLD_PLAINTEXT=accept                 | 127.0.0.1
          RINGHOLD_TLS_DIR=tls                                           | 0.0.0.0
          RINGHOLD_TLS_DIR=tls RINGHOLD_MEMBERS=node-0=kv1:1/kv1:2       | 0.0.0.0
          RINGHOLD_ALLOW_UNAUTHENTICATED=true                            | 0.0.0.0
          RINGHOLD_ALLOW_UNAUTHENTICATED=true RINGHOLD_HOST=192.0.2.1    | 192.0.2.1
          """)
  void allPortsListenOn(String environment, String host) throws Exception {
    ExposureCheck check = with(environment);
    check.run();
    assertThat(check.config().host()).isEqualTo(host);
    for (String port : new String[] {"grpc.server", "http", "management"}) {
      assertThat(check.effective().getValue("quarkus." + port + ".host", String.class))
          .isEqualTo(host);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RINGHOLD_HOST=0.0.0.0                                   | ringhold.host is 0.0.0.0
          RINGHOLD_HOST=::                                        | ringhold.host is ::
          RINGHOLD_HOST=kv1                                       | ringhold.host is kv1
          QUARKUS_HTTP_HOST=0.0.0.0                               | quarkus.http.host is 0.0.0.0
          QUARKUS_GRPC_SERVER_HOST=0.0.0.0                        | quarkus.grpc.server.host is
          QUARKUS_MANAGEMENT_HOST=0.0.0.0                         | quarkus.management.host is
          RINGHOLD_MEMBERS=node-0=127.0.0.1:1/kv1:2               | the address of node-0 is kv1
          RINGHOLD_MEMBERS=node-0=unknown:1/unknown:2             | the address of node-0 is unknown
          RINGHOLD_MEMBERS=node-0=kv0:1/kv0:2                     | kv0, but ringhold.host is 127.0.0.1
          RINGHOLD_HOST=kv0 RINGHOLD_MEMBERS=node-0=kv0:1/kv0:2,b=kv1:1/kv1:2 | the address of b is kv1
          RINGHOLD_MEMBERS=b=localhost:1/localhost:2 RINGHOLD_ADVERTISE=kv1:1/kv1:2 | node-0 is kv1
          """)
  void settingsThatNeedTheNetworkAreRefusedWithBothWaysOut(String environment, String need)
      throws Exception {
    assertThatExceptionOfType(StartRefused.class)
        .isThrownBy(with(environment)::run)
        .withMessageContainingAll(need, "RINGHOLD_TLS_DIR", OPEN);
    with(environment + " " + OPEN).run();
    with(environment + " RINGHOLD_TLS_DIR=tls").run();
  }

  @ParameterizedTest
  @CsvSource({"accept", "send"})
  void certificatesDoNotCountWhilePlainTextIsLetIn(String policy) throws Exception {
    String environment = "RINGHOLD_HOST=0.0.0.0 RINGHOLD_TLS_DIR=tls RINGHOLD_PLAINTEXT=" + policy;
    assertThatExceptionOfType(StartRefused.class)
        .isThrownBy(with(environment)::run)
        .withMessageContainingAll("remove RINGHOLD_PLAINTEXT", OPEN);
    with(environment + " " + OPEN).run();
  }

  @Test
  void aMistypedValueIsRefused() throws Exception {
    assertThatExceptionOfType(StartRefused.class)
        .isThrownBy(with("RINGHOLD_ALLOW_UNAUTHENTICATED=ture")::run)
        .withMessageContaining("to true or false");
  }

  private static ExposureCheck with(String environment) throws IOException {
    var variables = new HashMap<String, String>();
    for (String variable : environment.split(" ", -1)) {
      String[] parts = variable.split("=", 2);
      variables.put(parts[0], parts[1]);
    }
    var packaged = Path.of("src/main/resources/application.properties").toUri().toURL();
    SmallRyeConfig all =
        new SmallRyeConfigBuilder()
            .addDefaultInterceptors()
            .withMapping(ServerConfig.class)
            .withSources(new DefaultHost())
            .withSources(
                new PropertiesConfigSource(packaged, 250),
                new EnvConfigSource(variables, EnvConfigSource.ORDINAL))
            .withProfile("prod")
            .build();
    return new ExposureCheck(
        all.getConfigMapping(ServerConfig.class), all, ExposureCheckTest::resolve);
  }

  private static InetAddress resolve(String host) throws UnknownHostException {
    if (host.equals("unknown")) {
      throw new UnknownHostException(host);
    }
    return InetAddress.ofLiteral(NAMES.getOrDefault(host, host));
  }
}
