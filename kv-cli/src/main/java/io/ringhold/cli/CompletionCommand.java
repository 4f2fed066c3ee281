package io.ringhold.cli;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/// `kv completion`: prints a bash or zsh completion script. It holds all words, so Tab starts no
/// JVM. Picocli's own script would change the options and aliases of the user's zsh.
@Command(
    name = "completion",
    header = "Prints a script with which Tab completes commands and options.",
    description = {
      "In ~/.bashrc:                source <(kv completion bash)",
      "In ~/.zshrc, after compinit: source <(kv completion zsh)"
    })
final class CompletionCommand implements Callable<Integer> {
  private static final String OFFER =
      """
      _kv_offer() { # the word at the cursor, then those before it; sets $offer
        local typed=$1 at=kv word='' verbs flags valued
        shift
        _kv_table kv
        for word in "$@"; do
          if _kv_table "$at $word"; then at="$at $word"; fi
        done
        if [[ -n $word && " $valued " == *" $word "* ]]; then offer=''
        elif [[ $typed == -* ]]; then offer="$flags $valued"
        else offer=$verbs
        fi
      }
      """;
  private static final String BASH =
      """
      _kv() {
        local offer IFS=$' \\n'
        _kv_offer "${COMP_WORDS[COMP_CWORD]}" "${COMP_WORDS[@]:1:COMP_CWORD-1}"
        COMPREPLY=($(compgen -W "$offer" -- "${COMP_WORDS[COMP_CWORD]}"))
      }
      complete -o default -F _kv kv\
      """;
  private static final String ZSH =
      """
      _kv() {
        local offer
        _kv_offer "$PREFIX" "${(@)words[2,CURRENT-1]}"
        compadd -- ${=offer} || _files
      }
      compdef _kv kv\
      """;

  private final Console console;
  private final CommandSpec root;

  @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
  private String shell = "";

  CompletionCommand(Console console, CommandSpec root) {
    this.console = console;
    this.root = root;
  }

  @Override
  public Integer call() {
    String binding =
        switch (shell) {
          case "bash" -> BASH;
          case "zsh" -> ZSH;
          default -> throw Failure.usage("there is completion for bash and zsh, not for " + shell);
        };
    console.line("_kv_table() {\n  case $1 in");
    printRows("kv", root);
    console.line("    *) return 1 ;;\n  esac\n}\n" + OFFER + binding);
    return ExitCode.OK;
  }

  private void printRows(String name, CommandSpec command) {
    List<String> verbs = new ArrayList<>();
    List<String> flags = new ArrayList<>();
    List<String> valued = new ArrayList<>();
    command
        .subcommands()
        .keySet()
        .forEach(word -> (word.startsWith("-") ? flags : verbs).add(word));
    if (verbs.isEmpty()) {
      command.options().stream()
          .filter(option -> !option.hidden())
          .forEach(option ->
              (option.arity().min() == 0 ? flags : valued).addAll(List.of(option.names())));
    } else {
      flags.addAll(LeadingOptions.FLAGS);
      valued.addAll(LeadingOptions.WITH_VALUE);
    }
    console.line(
        "    '%s') verbs='%s' flags='%s' valued='%s' ;;"
            .formatted(
                name, String.join(" ", verbs), String.join(" ", flags), String.join(" ", valued)));
    command
        .subcommands()
        .forEach((word, sub) -> printRows(name + " " + word, sub.getCommandSpec()));
  }
}
