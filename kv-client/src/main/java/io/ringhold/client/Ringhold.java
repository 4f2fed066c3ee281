package io.ringhold.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A connection to a cluster. One is enough for all threads of a program.
///
/// ```java
/// try (var ringhold = Ringhold.connect("localhost:7400")) {
///   var sessions = ringhold.keyspace("default").prefix("session/").strings();
///   sessions.put("ada", "cart=3", ttl(Duration.ofMinutes(30)));
///   sessions.update("ada", old -> old + ",gift");
/// }
/// ```
///
/// `connect` asks no node yet. It throws [IllegalArgumentException] for an address or a file that
/// cannot be used.
public final class Ringhold implements AutoCloseable {
  private final KvClient owner;
  private final ObservedClient calls;

  Ringhold(KvClient owner) {
    this(owner, new ObservedClient(owner, List.of()));
  }

  private Ringhold(KvClient owner, ObservedClient calls) {
    this.owner = owner;
    this.calls = calls;
  }

  /// Connects with the endpoints, TLS files and login of the `RINGHOLD_*` environment variables.
  public static Ringhold connect() {
    return connect(new Environment(System.getenv()).options());
  }

  /// Connects without TLS. It ignores the environment, so no secret reaches a wrong cluster.
  ///
  /// @param endpoints `host:port` of one or more nodes
  public static Ringhold connect(String... endpoints) {
    var none = new Environment(Map.of(), Map.of(), variable -> "KvClientOptions.withTls");
    return connect(none.options(String.join(",", endpoints)));
  }

  /// Connects with exactly these options, and reads no environment variable.
  public static Ringhold connect(KvClientOptions options) {
    return new Ringhold(KvClient.connect(options));
  }

  /// Like [#connect(KvClientOptions)], for requests that continue the caller's trace.
  ///
  /// @param traceparent as for [KvClient#connect(KvClientOptions, Supplier)]
  public static Ringhold connect(KvClientOptions options, Supplier<@Nullable String> traceparent) {
    return new Ringhold(KvClient.connect(options, traceparent));
  }

  /// Returns a handle to all keys of a keyspace. Only a read or write checks that it exists.
  public Prefix keyspace(String name) {
    return new Prefix(calls, name, "");
  }

  /// Runs a function whose reads and writes take effect in one step, on any stores of this
  /// connection, and returns its result.
  ///
  /// ```java
  /// ringhold.transact(tx -> {
  ///   long left = tx.get(accounts, "ada").orElseThrow() - 10;
  ///   tx.put(accounts, "ada", left);
  ///   tx.put(accounts, "bob", tx.get(accounts, "bob").orElse(0L) + 10);
  ///   return left;
  /// });
  /// ```
  ///
  /// @param body runs again when somebody has written a key that it has read, but never after a
  ///   commit that may have been applied. Such a run can see values that never existed together, so
  ///   it should have no other effects. If it throws, nothing is written, and the exception is
  ///   passed on unless its reads have changed
  /// @throws UnavailableException with the reason `NOT_APPLIED` if conflicts last until the
  ///   deadline, which holds for all runs together
  public <R> R transact(Function<Transaction, R> body) {
    return calls.call("transact", "", kv -> Transaction.run(kv, body));
  }

  /// Runs a statement to its end, and holds all rows in memory. [KvClient#execute] gives them page
  /// by page. A statement that may have written is not retried.
  ///
  /// @param parameters one for each `?`, as for [KvClient#execute]
  public SqlAnswer sql(String statement, @Nullable Object... parameters) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    SqlSummary summary =
        calls.call(
            "sql",
            "",
            kv ->
                kv.execute(statement, Arrays.asList(parameters), page -> rows.addAll(page.rows())));
    return new SqlAnswer(summary.columns(), rows, summary.changed(), summary.notices());
  }

  /// Returns this connection with another [deadline][Store#withDeadline]. Closing one closes both.
  public Ringhold withDeadline(Duration deadline) {
    return new Ringhold(owner, calls.with(kv -> kv.withDeadline(deadline)));
  }

  /// Returns this connection with one more observer. Closing either closes both.
  public Ringhold observedBy(CallObserver observer) {
    return new Ringhold(owner, calls.observedBy(observer));
  }

  /// Returns the underlying client, for binary keys, receipts and administration. Observers do not
  /// see its calls, and closing it does nothing.
  public KvClient client() {
    return calls.client().unclosable();
  }

  /// Releases its locks and snapshots, and ends the connection with its watches and mirrors. Calls
  /// that are under way fail.
  @Override
  public void close() {
    owner.close();
  }
}
