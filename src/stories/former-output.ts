/**
 * Story files contain the output that they expect, so the wording of earlier releases must keep matching.
 * When you reword something that a command prints, add a rule here.
 */
const REWORDED: readonly (readonly [former: RegExp, current: string])[] = [
  [/no answer is awaited$/, "no response expected"],
  [/\bno answer( yet)?( for the partition)?$/, "no response$1"],
  [/, (\w+) leads them$/, ", active controller $1"],
  [/(^|: )asked$/, "$1requested"],
  [/\(none since\)$/, "(no changes)"],
  [/: no news$/, ": no events"],
  [/: gives up /, ": revoked "],
  [/: has lost /, ": lost "],
  [/ looks for a leader/, " has no leader"],
  [/( in epoch \d+), without a vote$/, "$1 as an observer"],
  [/, without a vote$/, ", not a voter"],
  [/ has nobody to follow in /, " has no leader to follow in "],
  [/ has ISR (\S+) of (\S+) committed$/, " commits ISR $1 of $2"],
  [/ reads (the groups of )?(__\w+-\d+ in epoch)/, " loads $2"],
  [/ cuts its log to (\S+ \(TRUNC\))$/, " truncates its log to $1"],
  [/ takes a snapshot at (\S+ \(SNAP\))$/, " installs a snapshot at $1"],
  [/: offsets ([\d, ]*) are gone$/, ": removed offsets $1"],
  [/: refused with /, ": rejected with "],
  [/ stands for election in /, " starts an election in "],
  [/ asks whether it would be elected$/, " starts a pre-vote"],
  [/ leads the quorum no more /, " resigns as quorum leader "],
  [/ begins anew with a snapshot of /, " installs a snapshot from "],
  [/: it was not heard of for its session time-out$/, ": its session timed out"],
  [/: it asked for it$/, ": it requested fencing"],
  [/: it stops$/, ": it is shutting down"],
  [/, and never sees the change before the last$/, ", skipping 1 intermediate change"],
  [/, and never sees (\d+) changes before the last$/, ", skipping $1 intermediate changes"],
];

/** True if a printed line matches an expected line, in the current wording or in an earlier one. */
export function matchesExpected(printed: string, expected: string): boolean {
  if (printed === expected) return true;
  return printed === REWORDED.reduce((line, [from, to]) => line.replace(from, to), expected);
}
