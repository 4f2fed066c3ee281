/// The clients that put load on a cluster, and record their requests and the responses.
///
/// [io.ringhold.verify.workload.WorkloadRunner] runs many of them, each with one operation
/// outstanding. What a client does next is decided by its [io.ringhold.verify.workload.Workload]
/// and a seed; how the answer is to be understood is decided in one place,
/// [io.ringhold.verify.workload.OperationRecorder].
@NullMarked
package io.ringhold.verify.workload;

import org.jspecify.annotations.NullMarked;
