#!/bin/sh
# Runs Maven on a JDK that can build Ringhold, and fetches either if this machine lacks it.
exec "$(dirname "$0")/tools/mvn" "$@"
