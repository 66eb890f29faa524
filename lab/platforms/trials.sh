#!/usr/bin/env bash
# Usage: trials.sh [NAME...]
#
# Runs one trial for each runtime, twice, and requires the expected verdict and identical runs. TRIAL is the
# command, and the working directory holds a copy of the examples.
failed=0

# expect CODE ARGUMENT...
expect() {
  local code=$1 start=$SECONDS status
  shift
  $TRIAL run "$@" --seed 1 --verify
  status=$?
  [ "$status" -eq "$code" ] || failed=1
  echo "== $1: exit code $status, expected $code, after $((SECONDS - start)) s"
}

for name in ${*:-python postgres redis java kafka}; do
  case $name in
  python) expect 0 python/confluent-fixed.yaml --set duration=6s ;;
  postgres) expect 1 postgres/lost-update.yaml --set duration=6s ;;
  redis) expect 0 redis.yaml ;;
  java) expect 0 java.yaml ;;
  kafka) expect 0 kafka.yaml --real --kafka 4.4 --cold ;;
  franz-go | librdkafka) expect 0 healthy --clients "$name" --set duration=5s ;;
  *) echo "no trial is named $name" && failed=1 ;;
  esac
done
exit "$failed"
