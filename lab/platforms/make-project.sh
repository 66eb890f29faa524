#!/usr/bin/env bash
# Usage: make-project.sh FOLDER
#
# Copies the files that trials.sh needs into a folder.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$1/node_modules"
cp -a "$here"/project/* "$here/trials.sh" "$1"
cd "$here/../.."
tar -c -C examples --exclude=.venv --exclude=target orders postgres python java | tar -x -C "$1"
cp -a node_modules/{kafkajs,pg,pg-*,pgpass,postgres-*,split2,xtend} "$1/node_modules"
