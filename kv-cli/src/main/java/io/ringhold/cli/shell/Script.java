package io.ringhold.cli.shell;

import io.ringhold.api.text.Encoding;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;

/// The shell on a pipe or a file: runs each line as it comes, and stops at the first that fails.
record Script(Session session, Console console) {
  /// The lone surrogate that replaces invalid bytes; valid input never decodes to one. A decoder
  /// that threw instead would lose the valid lines before those bytes.
  private static final int UNREADABLE = Character.MIN_LOW_SURROGATE;

  int run(InputStream in) throws IOException {
    var bytes = new BufferedInputStream(in);
    Charset charset = skipMark(bytes);
    var decoder =
        charset
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(Character.toString(UNREADABLE));
    var lines = new BufferedReader(new InputStreamReader(bytes, decoder));
    String input = "";
    int number = 0;
    while (!session.hasQuit() && lines.readLine() instanceof String line) {
      number++;
      if (line.codePoints().anyMatch(c -> c == UNREADABLE)) {
        throw Failure.usage(
            "line %d is not %s; the lines before it were run. Save the rest as UTF-8"
                .formatted(number, charset));
      }
      input += line + "\n";
      if (Input.isComplete(input)) {
        int exitCode = session.run(input, console);
        if (exitCode != ExitCode.OK) {
          throw Failure.of(
              exitCode, "stopped at line %d; the lines before it were run".formatted(number));
        }
        input = "";
      }
    }
    if (!input.isEmpty()) {
      throw Failure.usage("the last statement has no semicolon, and was not run");
    }
    if (number == 0) {
      throw Failure.usage("there is no command, and none came on stdin (see: kv --help)");
    }
    return ExitCode.OK;
  }

  private static Charset skipMark(BufferedInputStream bytes) throws IOException {
    bytes.mark(Encoding.HEAD_BYTES);
    Encoding encoding = Encoding.of(bytes.readNBytes(Encoding.HEAD_BYTES));
    bytes.reset();
    bytes.skipNBytes(encoding.markBytes());
    return encoding.charset();
  }
}
