/// What it takes to start a packaged server on this machine: its command line, and free ports.
@NullMarked
package io.ringhold.tooling.launch;

import org.jspecify.annotations.NullMarked;
