/// Starts a real node for the tests of an application: as a process with [RingholdExtension], or in
/// a container with [RingholdContainer].
@NullMarked
package io.ringhold.testing;

import org.jspecify.annotations.NullMarked;
