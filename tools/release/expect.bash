#!/usr/bin/env bash
# The assertions of test and test-as-user.

expect() { # an exit code, a pattern of all output, and the command
  local code=0 said
  said=$("${@:3}" 2>&1) || code=$?
  # shellcheck disable=SC2053 # a pattern
  if [[ $code != "$1" || $said != $2 ]]; then
    printf 'test-dist: %s\nshould exit with %s and say "%s", but exited with %s and said:\n%s\n' "${*:3}" "$1" "$2" "$code" "$said" >&2
    exit 1
  fi
}

await() { # a command that must succeed in the end
  local end=$((SECONDS + 180))
  while ((SECONDS < end)); do
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 0.3
  done
  expect 0 '*' "$@"
}
