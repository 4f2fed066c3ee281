/// The commands that read, write, watch and lock keys, one class each.
///
/// A command reads its options, makes one or a few calls of [io.ringhold.client.KvClient] and
/// prints. The client's exceptions pass through it.
@NullMarked
package io.ringhold.cli.data;

import org.jspecify.annotations.NullMarked;
