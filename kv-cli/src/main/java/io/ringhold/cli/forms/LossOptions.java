package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.console.Utf8;
import java.util.List;
import picocli.CommandLine.Option;

/// The options with which the user accepts that `kv load` stores less than the source had.
final class LossOptions {
  @Option(
      names = "--partial",
      description = "Load a file although it shows that it has only a part of the data.")
  private boolean partial;

  @Option(
      names = "--skip-leased",
      description = "Leave out the keys that a lease or a session holds.")
  private boolean skipLeased;

  @Option(
      names = "--drop",
      paramLabel = "NAME,...",
      hideParamSyntax = true,
      split = ",",
      description = "Do without Consul's flags, or without an expiry column beside --value.")
  private List<String> dropped = List.of();

  @Option(
      names = "--empty-values",
      description = "etcd: store empty values although the file looks like one of --keys-only.")
  private boolean emptyValues;

  /// Refuses a file that is known to lack data, unless the user wants only this part.
  void partial(String evidence) throws MalformedException {
    if (!partial) {
      throw new MalformedException(
          evidence + "; export all of it again, or give --partial to load only this part");
    }
  }

  /// Counts a key that a lease holds as left out, or refuses it. Without its lease, a lock would
  /// never end.
  void leaveOutLeased(byte[] key, Notices notices) throws MalformedException {
    if (!skipLeased) {
      throw new MalformedException(
          "a lease or a session holds the key %s, and cannot be loaded with it; give --skip-leased to leave out such keys"
              .formatted(Names.quoted(Utf8.visible(key))));
    }
    notices.countLeased();
  }

  boolean drops(String name) {
    return dropped.stream().map(String::strip).anyMatch(name::equalsIgnoreCase);
  }

  boolean allowsEmptyValues() {
    return emptyValues;
  }
}
