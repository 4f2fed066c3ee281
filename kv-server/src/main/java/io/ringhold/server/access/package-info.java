/// The identities of callers and their permissions. The package is independent of protocols: the
/// code that receives a request authenticates its caller.
@NullMarked
package io.ringhold.server.access;

import org.jspecify.annotations.NullMarked;
