/// What clients can ask of keys, in the words of no protocol. [Requests] is the door, and [Gate]
/// checks and notes everything that passes it. Below are two back ends: [StrongKeys] and
/// [AvailableKeys].
@NullMarked
package io.ringhold.server.request;

import org.jspecify.annotations.NullMarked;
