package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentTest {
  @Test
  void aPodNeedsOnlyItsVariables() {
    assertThat(options("ENDPOINTS=orders:7400 CACERT=ca.crt TOKEN_FILE=token USER="))
        .isEqualTo(
            KvClientOptions.to("orders:7400")
                .withTls(TlsFiles.trusting(Path.of("ca.crt")))
                .withLogin(new Login.TokenFile(Path.of("token"))));
  }

  @Test
  void aUserWinsOverAToken() {
    assertThat(options("CACERT=ca TOKEN_FILE=token USER=ada PASSWORD=secret").login())
        .isEqualTo(new Login.Password("ada", "secret"));
  }

  @Test
  void anEmptyVariableDoesNotHideItsDeprecatedName() {
    assertThat(options("CONNECT_TO= DETOURS=a:1=b:2").connectTo()).containsEntry("a:1", "b:2");
  }

  @Test
  void withoutVariablesItIsTheLocalCluster() {
    assertThat(options("ENDPOINTS=")).isEqualTo(KvClientOptions.to("127.0.0.1:7400"));
  }

  @ParameterizedTest
  @CsvSource({
    "USER=ada PASSWORD=secret, needs RINGHOLD_CACERT",
    "TOKEN_FILE=token, needs RINGHOLD_CACERT",
    "CERT=a CERT_KEY=b, needs RINGHOLD_CACERT",
    "ENDPOINTS=https://a:1, needs RINGHOLD_CACERT",
    "CACERT=ca CERT=a, RINGHOLD_CERT_KEY need each other",
    "CACERT=ca USER=ada, password of user ada is missing",
    "CONNECT_TO=a:1, RINGHOLD_CONNECT_TO"
  })
  void saysWhichVariableIsMissingOrWrong(String variables, String message) {
    assertThatThrownBy(() -> options(variables))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void endpointsMayBeUrls() {
    assertThat(Endpoints.of(" http://a:1/, b:2 [::1]:3,"))
        .isEqualTo(new Endpoints(List.of("a:1", "b:2", "[::1]:3"), false));
    assertThat(Endpoints.of("HTTPS://a:1,b:2").needTls()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", ",", "a", "a:70000", "http://a:1/api", "redis://a:1", "http://u:secret@a:1"})
  void refusesWhatIsNoEndpoint(String text) {
    assertThatThrownBy(() -> Endpoints.of(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("secret");
  }

  private static KvClientOptions options(String variables) {
    return new Environment(
            Stream.of(variables.split(" ", -1))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> "RINGHOLD_" + pair[0], pair -> pair[1])))
        .options();
  }
}
