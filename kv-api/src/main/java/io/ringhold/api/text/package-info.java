/// Text as people save it, which clients and nodes read alike.
@NullMarked
package io.ringhold.api.text;

import org.jspecify.annotations.NullMarked;
