/// What clients can ask of keys, in the words of no protocol. [Requests] is the door, and
/// [RequestAuthorizer] checks and notes everything that passes it. Below are two back ends:
/// [StrongBackend] and [AvailableBackend].
@NullMarked
package io.ringhold.server.request;

import org.jspecify.annotations.NullMarked;
