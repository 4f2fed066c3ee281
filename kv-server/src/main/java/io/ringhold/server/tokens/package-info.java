/// Authenticates callers by bearer tokens, such as those of Kubernetes service accounts.
@NullMarked
package io.ringhold.server.tokens;

import org.jspecify.annotations.NullMarked;
