/// The connections of clients: their TLS, and how many there may be and how long they may idle.
@NullMarked
package io.ringhold.server.edge.connections;

import org.jspecify.annotations.NullMarked;
