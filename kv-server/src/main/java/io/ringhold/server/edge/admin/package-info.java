/// The admin service: the state of the cluster, and the commands that change it.
@NullMarked
package io.ringhold.server.edge.admin;

import org.jspecify.annotations.NullMarked;
