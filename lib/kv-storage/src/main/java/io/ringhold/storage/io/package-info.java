/// The engine's disk access: files, directories, checksums and file errors.
@NullMarked
package io.ringhold.storage.io;

import org.jspecify.annotations.NullMarked;
