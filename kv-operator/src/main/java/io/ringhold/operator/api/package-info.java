/// The custom resources, with their specs and statuses. `crds/` is generated from these classes.
@NullMarked
package io.ringhold.operator.api;

import org.jspecify.annotations.NullMarked;
