/// What callers get from the ports of one node with TLS and users. All classes share that node,
/// because a start takes long, and Quarkus cannot start a second node with other settings in one
/// JVM.
@NullMarked
package io.ringhold.server.protocols;

import org.jspecify.annotations.NullMarked;
