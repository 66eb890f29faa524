# Runs commands within the deadline, and counts their results. `.ci/run` sources this.

# The whole run has 80 minutes. This leaves time to stop a command that is interrupted.
DEADLINE=4760

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
passed=0 failed=0
# `missing` lists the tools that this machine lacks and that could not be installed.
touch "$scratch"/{passed,failed,skipped,checks,missing,cpu,steps,background.log}
# Each test file appends its CPU seconds and its name (src/util/testing/setup.ts).
export TEST_CPU_LOG="$scratch/cpu"

# The subject to which the CPU time of a step counts. A function that runs one subject's steps overrides it.
owner=shared

# The CPU seconds of the test files that have ended so far.
seconds_of_files() {
  LC_ALL=C awk '{ total += $1 } END { printf "%.2f", total }' "$TEST_CPU_LOG"
}

# log_step NAME: logs the CPU time of this shell's finished subprocesses. If `seconds_before` is set, the step
# ran Vitest, whose test files have logged their own share.
log_step() {
  local LC_ALL=C times="$scratch/times-$BASHPID" files=0
  [ -z "${seconds_before:-}" ] || files=$(seconds_of_files)
  times >"$times"
  LC_ALL=C name="$owner: $1" awk -F '[ms ]+' -v files="$files" -v before="${seconds_before:-0}" \
    'NR == 2 { printf "%.2f %s\n", 60 * ($1 + $3) + $2 + $4 - files + before, ENVIRON["name"] }' \
    "$times" >>"$scratch/steps"
}

finish() {
  local skipped missing
  wait
  cat "$scratch/background.log"
  passed=$((passed + $(grep -c passed "$scratch/checks")))
  failed=$((failed + $(grep -c failed "$scratch/checks")))
  node --import tsx .ci/cpu-times.ts "$TEST_CPU_LOG" "$scratch/steps" || failed=$((failed + 1))
  mapfile -t missing <"$scratch/missing"
  # A test that ran with another JDK was not skipped.
  skipped=$(grep -vxFf "$scratch/passed" "$scratch/skipped" | sort -u)
  if [ -n "$skipped" ] && [ "${#missing[@]}" -eq 0 ]; then
    printf 'These count as failed, because they were skipped although no tool is missing:\n%s\n' "$skipped"
    failed=$((failed + $(wc -l <<<"$skipped")))
  elif [ -n "$skipped" ]; then
    printf 'Skipped:\n%s\n' "$skipped"
  fi
  [ ! -s "$scratch/failed" ] || printf 'Failed:\n%s\n' "$(cat "$scratch/failed")"
  [ "${#missing[@]}" -eq 0 ] || echo "Missing tools: ${missing[*]}"
  echo "$passed passed, $failed failed"
  [ "$failed" -eq 0 ]
  exit
}

# within SECONDS COMMAND...: runs a command for at most that long, and not past the deadline.
within() {
  local limit=$1 left=$((DEADLINE - SECONDS)) status
  shift
  if [ "$left" -le 0 ]; then
    echo "no time is left for: ${step:-$*}"
    return 124
  fi
  # A subshell has its own account of CPU time, without the steps in the background.
  (
    timeout -s INT -k 20 "$((limit < left ? limit : left))" "$@" </dev/null
    status=$?
    log_step "${step:-$*}"
    exit "$status"
  )
  status=$?
  case $status in 124 | 137) echo "did not finish in time: ${step:-$*}" ;; esac
  return "$status"
}

# run_tests NAME SECONDS COMMAND...: runs a command that ends in Vitest and adds its counts. A failure outside
# a test counts as one failure.
run_tests() {
  local name=$1 report="$scratch/report.json" status ok bad
  shift
  rm -f "$report"
  step="$name, apart from its test files" seconds_before=$(seconds_of_files) \
    within "$@" --reporter=default --reporter=json --outputFile.json="$report"
  status=$?
  read -r ok bad < <(node -e '
    const [report, scratch] = [require(process.argv[1]), process.argv[2]];
    for (const { name, message, assertionResults } of report.testResults) {
      if (message) fs.appendFileSync(`${scratch}/failed`, `${path.relative(".", name)}: ${message}\n`);
      for (const { status, fullName } of assertionResults) {
        const list = `${scratch}/${status === "passed" || status === "failed" ? status : "skipped"}`;
        fs.appendFileSync(list, `${path.relative(".", name)}: ${fullName.replaceAll("\n", " ")}\n`);
      }
    }
    console.log(`${report.numPassedTests} ${report.numFailedTests}`);
  ' "$report" "$scratch" 2>/dev/null || echo 0 0)
  if [ "$status" -ne 0 ] && [ "$bad" -eq 0 ]; then
    bad=1
    echo "$name: failed with exit code $status" >>"$scratch/failed"
  fi
  passed=$((passed + ok)) failed=$((failed + bad))
}

# count_check STATUS NAME: counts an exit code as one test. This also works in the background.
count_check() {
  if [ "$1" -eq 0 ]; then
    echo passed >>"$scratch/checks"
    echo "$2: passed"
  else
    echo failed >>"$scratch/checks"
    echo "$2: failed with exit code $1" | tee -a "$scratch/failed"
  fi
}

# check SECONDS COMMAND...: runs a command for at most that long, and counts it as one test.
check() {
  within "$@"
  count_check $? "${*:2}"
}
