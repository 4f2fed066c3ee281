/// The protocol-independent request layer. [Requests] is its entry point, and [RequestAuthorizer]
/// authorizes and audits each request. The two back ends are [StrongBackend] and
/// [AvailableBackend].
@NullMarked
package io.ringhold.server.request;

import org.jspecify.annotations.NullMarked;
