/// The reports of a run: a [io.ringhold.verify.report.RunSummary], as JSON and as an HTML page.
@NullMarked
package io.ringhold.verify.report;

import org.jspecify.annotations.NullMarked;
