#!/usr/bin/env bash
# Usage: check-container.sh FOLDER [NAME...]
#
# Runs trials.sh through `trial --container` and engine.py, as a user who has no account in the image. Run
# `npm run build` first. FOLDER keeps the image, the project and the cache.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$1"/{cache/kafka-trial/container/home,project/.git}
folder=$(cd "$1" && pwd)
shift
export KAFKA_TRIAL_ENGINE=$here/engine.py ENGINE_FOLDER=$folder XDG_CACHE_HOME=$folder/cache RUN_AS=501:20
export TRIAL="node $here/../../bin/trial.js --container"

"$here/make-project.sh" "$folder/project"
chown -R "$RUN_AS" "$folder/project" "$folder/cache"
cd "$folder/project"
$TRIAL doctor
[ -d python/.venv ] || $TRIAL exec sh -c \
  'cd python && python3 -m venv .venv && .venv/bin/pip install --quiet -r requirements.txt'
./trials.sh "$@"
