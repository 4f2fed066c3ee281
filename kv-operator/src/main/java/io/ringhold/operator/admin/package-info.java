/// The clients for the admin gRPC service of a cluster.
@NullMarked
package io.ringhold.operator.admin;

import org.jspecify.annotations.NullMarked;
