/** Describes what only real Kafka reports: the changed code that ran, and the errors in its logs. */
import type { ServerError } from "../../cluster/real-evidence.ts";
import { formatTime } from "../../sim/index.ts";
import type {
  ChangeCoverage,
  FileCoverage,
  MethodCoverage,
} from "../../trial/judge/change-coverage.ts";
import { grouped, plural } from "../../util/numbers.ts";

const VERDICTS = {
  all: "all of it ran",
  some: "only part of it ran",
  none: "NEVER RAN",
  unknown: "could not be measured",
};

/** Returns the totals, and then at most `limit` of the files and methods that did not run in full. */
export function changeLines(coverage: ChangeCoverage | null, limit: number): string[] {
  if (coverage === null) return [];
  const { executed, classes, methods, files } = coverage;
  const gaps = [
    ...files.flatMap(formatGaps),
    ...methods
      .filter((one) => one.executed === false && one.changedLines.length === 0)
      .map((one) => `${nameOf(one)} never ran`),
    ...methods
      .filter((one) => one.executed === null)
      .map((one) => `${nameOf(one)} runs in a static initializer: measure it with --cold`),
    ...classes
      .filter(({ name }) => !methods.some((one) => one.class === name))
      .map(({ name }) => `${simpleName(name)} changed, but has no new code to measure`),
  ];
  const more = gaps.length - limit;
  return [
    `${VERDICTS[executed]}${executed === "unknown" ? "" : `: ${formatTotals(coverage)}`}`,
    ...gaps.slice(0, limit),
    ...(more > 0 ? [`and ${grouped(more)} more (see --verbose)`] : []),
  ];
}

/** `reason` is the result of `otherTrialOf`. */
export function otherTrialLines(reason: string | undefined): string[] {
  return reason === undefined
    ? []
    : [`a seed may not be the same trial as without your change, because ${reason}`];
}

function formatTotals({ classes, methods, files }: ChangeCoverage): string {
  const lines = files.flatMap((file) => file.lines);
  const executed = lines.filter((one) => one.executed).length;
  const branches = lines.reduce((sum, one) => sum + one.branches, 0);
  const taken = lines.reduce((sum, one) => sum + one.branchesTaken, 0);
  const ran = (all: readonly { readonly executed: boolean | null }[]) =>
    grouped(all.filter(({ executed }) => executed === true).length);
  const totals = [
    ...(lines.length === 0
      ? []
      : [`${grouped(executed)} of ${plural(lines.length, "changed line")}`]),
    ...(branches === 0 ? [] : [`${grouped(taken)} of ${grouped(branches)} branches`]),
    `${ran(methods)} of ${plural(methods.length, "method")}`,
    `${ran(classes)} of ${grouped(classes.length)} ${classes.length === 1 ? "class" : "classes"}`,
  ];
  return totals.join(", ");
}

/** Returns one line, or none if all changes in the file ran. */
function formatGaps({ name, lines }: FileCoverage): string[] {
  const missed = lines.filter((one) => !one.executed);
  const whole = missed.filter((one) => one.branchesTaken === 0).map((one) => one.line);
  const gaps = [
    ...(whole.length === 0 ? [] : [`${formatLines(whole)} never ran`]),
    ...missed
      .filter((one) => one.branchesTaken > 0)
      .map((one) => `line ${one.line} ran, but not all of its changed code`),
    ...lines
      .filter((one) => one.executed && one.branchesTaken < one.branches)
      .map((one) => `line ${one.line} took ${one.branchesTaken} of ${one.branches} branches`),
  ];
  return gaps.length === 0 ? [] : [`${name.slice(name.lastIndexOf("/") + 1)}: ${gaps.join("; ")}`];
}

function nameOf(method: MethodCoverage): string {
  return `${simpleName(method.class)}.${method.name}`;
}

function simpleName(name: string): string {
  return name.slice(name.lastIndexOf(".") + 1);
}

/** For example `lines 3-5, 9`. */
function formatLines(lines: readonly number[]): string {
  const firsts = lines.filter((line) => !lines.includes(line - 1));
  const lasts = lines.filter((line) => !lines.includes(line + 1));
  const ranges = firsts.map((first, i) => (first === lasts[i] ? first : `${first}-${lasts[i]}`));
  return `${lines.length === 1 ? "line" : "lines"} ${ranges.join(", ")}`;
}

/** Returns an error as its node logged it, after the entries that preceded it. Omits a trace that `observed` has. */
export function serverErrorLines(error: ServerError, observed = ""): string[] {
  const { at, node, count, before, level = "ERROR", logger, message, exception, frames } = error;
  const times = count === 1 ? "" : ` (logged ${grouped(count)} times in the cluster)`;
  const isShown = observed.includes([exception, ...frames].join(" "));
  const trace = exception === "" || isShown ? [] : [exception, ...frames.map(unbroken)];
  return [
    `${node} at ${formatTime(at)}${times}:`,
    ...before,
    `${level} ${logger && `${logger} `}${message}`,
    ...trace,
  ];
}

/** Keeps a frame on one line. */
function unbroken(frame: string): string {
  return frame.replace(" ", "\u00a0");
}

/** Returns a line for each unexpected error. It has no node or time, so that a campaign can count it. */
export function unexpectedErrorLines(errors: readonly ServerError[] = []): string[] {
  return errors
    .filter(({ isUnexpected }) => isUnexpected)
    .map(({ exception, logger, frames: [frame] }) => {
      const what = exception.split(":")[0] || `an error of ${logger}`;
      return `Kafka logged ${what}${frame === undefined ? "" : ` ${unbroken(frame)}`}`;
    });
}

/** Returns the first unexpected exception in one line, unless `observed` already shows it. */
export function formatUnexpectedError(
  errors: readonly ServerError[] = [],
  observed = "",
): string | null {
  const [first] = errors;
  if (first?.isUnexpected !== true || observed.includes(first.exception)) return null;
  return [`${first.node} at ${formatTime(first.at)}:`, first.exception, ...first.frames].join(" ");
}
