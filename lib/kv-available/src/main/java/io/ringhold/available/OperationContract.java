package io.ringhold.available;

import java.util.Locale;
import java.util.Optional;

/// The table of client operations, with what each [Mode] guarantees for them or why it refuses.
public enum OperationContract {
  GET(yes("linearizable, or weaker on request"), yes("the siblings that R replicas know")),
  PUT(
      yes("on the disks of a majority"),
      yes("on the disks of W replicas; supersedes what its context covers")),
  DELETE(yes("as a put"), yes("as a put; a concurrent put survives it, unless last write wins")),
  CHOSEN_QUORUM(
      no("every write waits for a majority", "leave out R and W, or use an AVAILABLE keyspace"),
      yes("from 1 to N; with R + W > N a read sees every acknowledged write or a later one")),
  CONTEXT(
      no("there are no siblings to resolve", "use a condition on the version"),
      yes("valid for the key that it was read from")),
  INCREMENT(
      no("values are not merged", "call Edit (in Java: KvClient.increment), which counts exactly"),
      yes("with the policy COUNTER; a repeated increment may count twice")),
  ADD_AND_REMOVE(
      no("values are not merged", "use one key for each element"),
      yes("with the policy ADD_WINS_SET")),
  VERSION_AND_RECEIPT(yes("with each answer"), unordered()),
  READ_LEVEL(yes("linearizable, session, bounded or stale"), unordered()),
  CONDITION(yes("checked and applied in one step"), strongOnly("no replica knows the last write")),
  ATOMIC_BATCH(yes("of any keys"), strongOnly("each key is replicated on its own")),
  TRANSACTION(yes("strictly serializable"), strongOnly("each key is replicated on its own")),
  SNAPSHOT(yes("one state of the whole cluster"), strongOnly("writes have no single order")),
  EXACTLY_ONCE(
      yes("within the session's window"),
      no(
          "a retry is another write",
          "call Update (in Java: KvClient.available), or use a STRONG keyspace")),
  CALL_FOR_MANY_KEYS(
      yes("get, delete, and delete a range"),
      no(
          "each key has its own context",
          "get or delete them one by one, or use a STRONG keyspace")),
  SCAN(
      yes("each key once"),
      yes("each key once, from R replicas, or from one if it is stale; also SELECT")),
  SQL_WRITE(yes("atomic up to 1,000 rows and 3 MiB"), strongOnly("it needs conditions")),
  QUOTA_OF_A_KEYSPACE(
      yes("counted in the background"), no("nobody counts its keys", "limit its users")),
  TIME_TO_LIVE(yes("by the shard's time"), strongOnly("replicas have no common time")),
  WATCH(yes("in the shard's order"), strongOnly("writes have no single order")),
  LEASE(yes("one holder at a time"), strongOnly("both sides of a partition would grant it"));

  private sealed interface Term {}

  private record Promised(String promise) implements Term {}

  private record Refused(Refusal refusal) implements Term {}

  @SuppressWarnings("ImmutableEnumChecker") // records of strings
  private final Term strong;

  @SuppressWarnings("ImmutableEnumChecker")
  private final Term available;

  OperationContract(Term strong, Term available) {
    this.strong = strong;
    this.available = available;
  }

  public Optional<Refusal> refusal(Mode mode) {
    var term =
        switch (mode) {
          case STRONG -> strong;
          case AVAILABLE -> available;
        };
    return term instanceof Refused(var refusal) ? Optional.of(refusal) : Optional.empty();
  }

  public String words() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Returns a Markdown table of all operations, and what each keyspace mode guarantees or refuses.
  public static String markdown() {
    var table = new StringBuilder("| verb | STRONG | AVAILABLE |\n|---|---|---|\n");
    for (var verb : values()) {
      table.append(
          "| %s | %s | %s |\n".formatted(verb.words(), cell(verb.strong), cell(verb.available)));
    }
    return table.toString();
  }

  private static String cell(Term term) {
    return switch (term) {
      case Promised(var promise) -> promise;
      case Refused(var refusal) -> "**refused**: " + refusal.reason() + "; " + refusal.remedy();
    };
  }

  private static Term yes(String promise) {
    return new Promised(promise);
  }

  private static Term no(String reason, String remedy) {
    return new Refused(new Refusal(Refusal.Kind.UNSUPPORTED, reason, remedy));
  }

  private static Term unordered() {
    return no(
        "writes have no single order",
        "call Update and GetSiblings (in Java: KvClient.available), or use a STRONG keyspace");
  }

  private static Term strongOnly(String reason) {
    return no(reason, "use a STRONG keyspace");
  }
}
