/// The node's TLS certificate and trusted CAs, which may change while it runs.
@NullMarked
package io.ringhold.server.tls;

import org.jspecify.annotations.NullMarked;
