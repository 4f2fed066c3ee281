package io.ringhold.server.protocols;

import io.quarkus.test.common.WithTestResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// Gives each test its own connections to the node, and what the node logs meanwhile.
@WithTestResource(SecureNode.class)
@SuppressWarnings("NullAway.Init")
abstract class OnSecureNode {
  Node node;
  NodeLog log;

  @BeforeEach
  void connect() throws Exception {
    log = NodeLog.open();
    node = new Node();
  }

  @AfterEach
  void disconnect() {
    log.close();
    node.close();
  }
}
