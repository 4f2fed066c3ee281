/// How a tool reaches a cluster: its credentials, and the epoch that its changes name.
@NullMarked
package io.ringhold.tooling.connection;

import org.jspecify.annotations.NullMarked;
