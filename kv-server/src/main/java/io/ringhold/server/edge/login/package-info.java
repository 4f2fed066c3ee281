/// Who makes a call, and whether that caller may make it at all.
@NullMarked
package io.ringhold.server.edge.login;

import org.jspecify.annotations.NullMarked;
