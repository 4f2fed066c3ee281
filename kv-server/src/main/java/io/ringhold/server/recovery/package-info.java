/// Recovers a cluster that has lost a majority from its surviving disks (ADR 48).
@NullMarked
package io.ringhold.server.recovery;

import org.jspecify.annotations.NullMarked;
