/// The OpenTelemetry spans of requests.
@NullMarked
package io.ringhold.server.tracing;

import org.jspecify.annotations.NullMarked;
