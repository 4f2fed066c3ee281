/// How Ratis is set up ([RaftSettings]), and what works around its defects. The comment of each
/// workaround describes the defect.
@NullMarked
package io.ringhold.server.raft.ratis;

import org.jspecify.annotations.NullMarked;
