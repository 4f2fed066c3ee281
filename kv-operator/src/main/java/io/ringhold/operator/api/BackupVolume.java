package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/// A directory on a PersistentVolumeClaim. You create the claim, and the operator never changes or
/// deletes it.
@ValidationRule(
    value = "!self.claimName.matches('" + BackupVolume.DATA_CLAIM + "')",
    message = "a claim named data-NAME-NUMBER can belong to a member and be deleted with it")
public final class BackupVolume {
  /// Matches the names that the members of any cluster, present or future, use for their claims.
  public static final String DATA_CLAIM = "^data-.+-[0-9]+$";

  private static final String DIRECTORY = "[_0-9A-Za-z][-._0-9A-Za-z]*";

  /// Name of a PersistentVolumeClaim in this namespace.
  @Required
  @Pattern(ObjectName.PATTERN)
  @Size(min = 1, max = 253)
  public String claimName = "";

  /// The directory inside the volume, for example shop/orders. Each of its names begins with a
  /// letter, a digit or an underscore. If not set, the repository is the top directory.
  @Pattern("^" + DIRECTORY + "(/" + DIRECTORY + ")*$")
  @Size(max = 255)
  public @Nullable String path;

  /// If true, you accept that all backups are deleted with the claim, and so with its namespace.
  /// Otherwise backups need a volume with the reclaim policy Retain. A restore ignores this field.
  public @Nullable Boolean allowDeletionWithNamespace;
}
