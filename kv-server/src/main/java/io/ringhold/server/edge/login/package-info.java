/// Authenticates the caller of each call, and checks that it may use the method.
@NullMarked
package io.ringhold.server.edge.login;

import org.jspecify.annotations.NullMarked;
