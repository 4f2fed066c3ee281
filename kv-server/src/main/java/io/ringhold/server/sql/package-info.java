/// Runs SQL statements by making the requests that a client could make itself.
@NullMarked
package io.ringhold.server.sql;

import org.jspecify.annotations.NullMarked;
