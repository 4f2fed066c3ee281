package io.ringhold.server.edge.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.v1.SqlRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedactionTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          UPDATE t2 SET pin = 1234, a = 'it''s'  | UPDATE t2 SET pin = ?, a = ?
          SELECT "it's $1" FROM t WHERE a = 1.5  | SELECT "it's $1" FROM t WHERE a = ?
          INSERT INTO t VALUES ('a', x'6162')    | INSERT INTO t VALUES (?, x?)
          DELETE FROM t WHERE a = 'not closed    | DELETE FROM t WHERE a = ?
          SELECT a FROM t -- it's secret         | SELECT a FROM t ?
          """)
  void theSummaryOfAStatementHasNoLiterals(String statement, String shown) {
    assertThat(RequestSummary.of(SqlRequest.newBuilder().setStatement(statement).build()).text())
        .isEqualTo(shown);
  }

  @ParameterizedTest
  @CsvSource({
    "/kv/a?add=member&keyspace=sets, /kv/a?add=?&keyspace=sets",
    "/kv/range?prefix=a&token=secret&keys=1, /kv/range?prefix=a&token=?&keys=?"
  })
  void aUrlKeepsOnlyWhatNamesKeys(String url, String shown) {
    assertThat(Redaction.ofUrl(url)).isEqualTo(shown);
  }
}
