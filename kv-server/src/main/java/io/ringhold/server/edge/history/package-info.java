/// What reads the history of shards: watches and backups. [Histories] gets it from the leaders, a
/// [Feed] shares it among the watchers of a node, and a [Watcher] serves one client.
@NullMarked
package io.ringhold.server.edge.history;

import org.jspecify.annotations.NullMarked;
