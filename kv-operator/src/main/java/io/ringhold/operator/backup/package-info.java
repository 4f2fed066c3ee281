/// KvBackup, KvBackupSchedule and `spec.restoreFrom`. The operator only starts pods that run `kv
/// backup`, so schedules go on while it is down.
@NullMarked
package io.ringhold.operator.backup;

import org.jspecify.annotations.NullMarked;
