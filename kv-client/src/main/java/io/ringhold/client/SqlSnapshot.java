package io.ringhold.client;

import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The snapshot of one SELECT. The nodes keep it for minutes unless the statement runs to its end,
/// so this ends it when the statement is left early or the client is closed.
final class SqlSnapshot implements AutoCloseable {
  private final HeldResources.Resource resource;

  /// The request that ends the snapshot; null while the nodes hold none for the statement.
  private volatile @Nullable SqlRequest ending;

  SqlSnapshot(HeldResources resources, Consumer<SqlRequest> node) {
    resource =
        resources.add(() -> {
          SqlRequest request = ending;
          if (request != null) {
            node.accept(request);
          }
        });
  }

  /// Keeps the page's cursor, with which [#close] can release the snapshot, and returns the page.
  SqlResponse received(SqlRequest request, SqlResponse page) {
    ending =
        page.getSnapshot() && !page.getCursor().isEmpty()
            ? request.toBuilder().setCursor(page.getCursor()).setEndSnapshot(true).build()
            : null;
    return page;
  }

  @Override
  public void close() {
    resource.release();
  }
}
