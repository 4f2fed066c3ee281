/// Keeps the users, roles and keyspaces of clusters as their resources describe them.
@NullMarked
package io.ringhold.operator.access;

import org.jspecify.annotations.NullMarked;
