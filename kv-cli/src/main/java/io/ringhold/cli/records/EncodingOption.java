package io.ringhold.cli.records;

import io.ringhold.tooling.console.Failure;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--encoding` option, which names the character set of an input file.
public final class EncodingOption {
  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "Such as windows-1252 (default: UTF-8 or UTF-16, by the first bytes).")
  private @Nullable String name;

  public InputText text(InputFile file) throws MalformedException {
    Charset charset = name == null ? null : Charset.forName(name, null);
    if (name != null && charset == null) {
      throw Failure.usage(
          "--encoding "
              + name
              + " is unknown; common ones are windows-1252, ISO-8859-1, Shift_JIS and GBK");
    }
    return new InputText(file, charset);
  }
}
