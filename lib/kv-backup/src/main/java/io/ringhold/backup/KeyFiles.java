package io.ringhold.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The objects `keys/NUMBER-COPY` of a repository whose key was changed. They hold the earlier
/// keys, encrypted with the present one. There are two copies, because all older data needs them.
record KeyFiles(Bucket bucket) {
  private static final String FOLDER = "keys/";
  private static final Pattern NAME = Pattern.compile(FOLDER + "(\\d{3})-[ab]");

  /// Returns the number of the repository's present key: 1 if it was never changed.
  int presentNumber() throws IOException {
    return bucket.list(FOLDER).stream()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .mapToInt(name -> Integer.parseInt(name.group(1)))
        .reduce(1, Math::max);
  }

  private static List<String> names(int number) {
    return Stream.of("a", "b")
        .map(copy -> String.format(Locale.ROOT, "%s%03d-%s", FOLDER, number, copy))
        .toList();
  }

  /// Returns the encryption with all keys of the repository, given its present key.
  ///
  /// @throws BackupException if the key was changed, and `secret` is not the new one
  Encryption open(String secret) throws IOException {
    int number = presentNumber();
    Encryption present = Encryption.onlyKey(number, secret);
    if (number == 1) {
      return present;
    }
    for (String name : names(number)) {
      if (read(name, present).orElse(null) instanceof byte[] earlierKeys) {
        return new Encryption(earlierKeys, secret);
      }
    }
    throw new BackupException(
        "this is not the key of %s, so nothing was done. Its key was changed; use the newest one"
            .formatted(bucket));
  }

  private Optional<byte[]> read(String name, Encryption encryption) throws IOException {
    try {
      return bucket
          .get(name, in -> encryption.decrypt(name, in.readAllBytes()))
          .flatMap(keys -> keys);
    } catch (Bucket.Unreadable _) {
      return Optional.empty();
    }
  }

  /// Returns the copies that are damaged or missing.
  List<String> unusable(Encryption encryption) throws IOException {
    List<String> unusable = new ArrayList<>();
    for (String name : names(encryption.keyNumber())) {
      if (encryption.keyNumber() > 1 && read(name, encryption).isEmpty()) {
        unusable.add(name);
      }
    }
    return unusable;
  }

  void repair(Encryption encryption) throws IOException {
    for (String name : unusable(encryption)) {
      bucket.put(name, encryption.encrypt(name, encryption.earlierKeys()));
    }
  }

  /// Makes `secret` the present key. The first write decides: from then on only `secret` opens the
  /// repository.
  Encryption change(Encryption old, String secret) throws IOException {
    if (old.keyNumber() == Encryption.KEYS_MAX) {
      throw new BackupException(
          "%s has had 255 keys, which is the limit, so nothing was changed. Start a new repository"
              .formatted(bucket));
    }
    if (Arrays.equals(new Encryption(old.earlierKeys(), secret).keys(), old.keys())) {
      throw new BackupException("the new key is the present one, so nothing was changed");
    }
    var next = new Encryption(old.keys(), secret);
    String first = names(next.keyNumber()).getFirst();
    bucket.putIfAbsent(first, next.encrypt(first, old.keys()));
    if (read(first, next).isEmpty() || presentNumber() != next.keyNumber()) {
      throw new BackupException(
          "another process has just changed the key of %s, so the key that you gave does not open it"
              .formatted(bucket));
    }
    repair(next);
    for (String name : names(old.keyNumber())) {
      bucket.delete(name);
    }
    return next;
  }
}
