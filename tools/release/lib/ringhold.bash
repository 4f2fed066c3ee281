#!/usr/bin/env bash
# Read by the commands in bin/: finds the files of this release, and a Java to run them. tools/build does that for a checkout.
# shellcheck disable=SC2034 # the commands use the variables

# Arguments and paths are UTF-8 whatever the locale says; Java would decode them by the locale.
export LC_ALL=C.UTF-8
root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

fail() {
  echo "${0##*/}: $*" >&2
  exit 1
}

commit() { cat "$root/lib/commit"; }

server_classpath() {
  local jars jar classpath=''
  read -r _ jars <"$server/classpath.args"
  for jar in ${jars//:/ }; do classpath+=:$server/$jar; done
  echo "${classpath#:}"
}

# Sets JAVA_HOME to the first of these that is new enough. Starts no JVM.
choose_java() {
  local home
  for home; do
    [[ -x $home/bin/java && -r $home/release && $(<"$home/release") =~ JAVA_VERSION=\"([0-9]+) ]] || continue
    if ((BASH_REMATCH[1] >= 25)); then JAVA_HOME=$home && return; fi
    too_old=" The Java in $home has version ${BASH_REMATCH[1]}."
  done
  return 1
}

find_java() {
  local java too_old='' fetched=${XDG_CACHE_HOME:-${HOME:-}/.cache}/ringhold
  choose_java "${JAVA_HOME:-}" && return
  java=$(command -v java) && java=$(readlink -f "$java")
  choose_java "${java%/bin/java}" /usr/lib/jvm/* /opt/java/* /opt/jdk* "${HOME:-}"/{.sdkman/candidates/java,.jdks}/* \
    {"${HOMEBREW_PREFIX:-/opt/homebrew}",/usr/local}/opt/openjdk*/libexec{/openjdk.jdk/Contents/Home,} \
    /Library/Java/JavaVirtualMachines/*/Contents/Home "$fetched"/OpenJDK*{,/Contents/Home} && return
  # Version managers put a script on the PATH, which only the JVM behind it can see through.
  choose_java "$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')" ||
    fail "Ringhold needs Java 25 or newer and found none, so nothing was run.$too_old Install a JRE, such as openjdk-25-jre-headless, or set JAVA_HOME"
}

if [[ $root == *:* ]]; then
  fail "Java cannot load classes from $root, because a colon separates the parts of its class path. Move it to a path without one"
fi
find_java
cli=$root/lib/kv-cli
server=$root/lib/kv-server
flags=$cli
kv=("$JAVA_HOME/bin/java" "@$flags/kv.jvm" -cp "$cli/kv-cli.jar:$cli/lib/*")
