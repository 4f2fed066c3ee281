package io.ringhold.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.ScanRange;
import io.ringhold.fixtures.NewNode;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RingholdExtensionIT {
  @RegisterExtension static final RingholdExtension SHARED = new RingholdExtension();

  @BeforeAll
  static void theNodeOfTheClassIsUsableAtOnce() {
    NewNode.assertEmptyAndUsable(SHARED.endpoint());
  }

  @AfterAll
  static void theNodeOfTheClassOutlivesTestsAndNestedClasses() {
    try (var kv = KvClient.connect(KvClientOptions.to(SHARED.endpoint()))) {
      assertThat(kv.count("default", ScanRange.all())).isOne();
    }
  }

  @Nested
  class InAnInstanceField {
    private static String used = "";

    @RegisterExtension final RingholdExtension own = new RingholdExtension();

    @Test
    void aTestHasItsOwnNode() {
      used = own.endpoint();
      NewNode.assertEmptyAndUsable(used);
    }

    @AfterAll
    static void itEndsWithTheTest() {
      URI address = URI.create("//" + used);
      assertThatThrownBy(() -> new Socket(address.getHost(), address.getPort()).close())
          .isInstanceOf(ConnectException.class);
    }
  }
}
