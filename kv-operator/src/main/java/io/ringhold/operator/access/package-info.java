/// Keeps the users and roles of clusters as their KvUser and KvRole resources describe them.
@NullMarked
package io.ringhold.operator.access;

import org.jspecify.annotations.NullMarked;
