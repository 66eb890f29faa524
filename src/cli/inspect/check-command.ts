/** `trial check`: checks a recorded history from this simulator or from a real cluster. */

import { readHistoryFiles } from "../../campaign/files/history-file.ts";
import {
  ANOMALY_NAMES,
  type AnomalyName,
  type CheckOptions,
  checkHistory,
  type HistoryVerdict,
  type JudgedAnomaly,
} from "../../checks/checkers/index.ts";
import { type Op, writeOp } from "../../observe/history/history.ts";
import { STATUS_LABELS } from "../../trial/status.ts";
import {
  grouped,
  type Paint,
  paint,
  plural,
  screenWidth,
  wrap,
} from "../../ui/report/terminal/text.ts";
import { nearest } from "../../util/nearest.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";

export interface CheckCommandOptions {
  readonly subVia?: string;
  readonly isolation?: string;
  /** commander: false for --no-idempotence. */
  readonly idempotence?: boolean;
  /** commander: false for --no-final-phase. */
  readonly finalPhase?: boolean;
  /** commander: false for --no-transactions. */
  readonly transactions?: boolean;
  readonly wwDeps?: boolean;
  readonly allow?: readonly string[];
  readonly json?: boolean;
}

const SUB_VIA = ["assign", "subscribe"] as const;
const ISOLATION = ["read_committed", "read_uncommitted"] as const;
/** Maximum cases shown per anomaly, and operations shown per case. */
const SHOWN = 2;
const OPS_SHOWN = 4;
const INDENT = 13;

export function checkCommandLine(
  files: readonly string[],
  options: CheckCommandOptions,
  io: Io,
): ExitCode {
  const checkOptions = readOptions(options);
  const from = io.now();
  const file = files.join(" ");
  const ops = readHistoryFiles(files, io.cwd);
  if (ops.length === 0) throw new UsageError(`${file}: expected ops, one per line`);
  const read = io.now();
  const verdict = checkHistory(ops, checkOptions);
  const wallMs = { read: Math.round(read - from), check: Math.round(io.now() - read) };
  const json = options.json === true;
  const say = json ? io.err : io.out;
  say(`${screen(file, ops, verdict, paint(io.color && !json)).join("\n")}\n`);
  if (json) io.out(jsonLine(asJson(file, verdict, wallMs)));
  if (verdict.valid === "unknown") return ExitCode.UNKNOWN;
  return verdict.valid ? ExitCode.HELD : ExitCode.VIOLATED;
}

function readOptions(options: CheckCommandOptions): CheckOptions {
  const allow: Partial<Record<AnomalyName, string>> = {};
  for (const name of options.allow ?? []) {
    allow[oneOf("--allow", name, ANOMALY_NAMES)] = "allowed on the command line";
  }
  return {
    subVia: [oneOf("--sub-via", options.subVia ?? "assign", SUB_VIA)],
    isolationLevel: oneOf("--isolation", options.isolation ?? "read_committed", ISOLATION),
    idempotence: options.idempotence !== false,
    finalPhase: options.finalPhase !== false,
    atomicOps: options.transactions !== false,
    writeDependencies: options.wwDeps === true,
    allow,
  };
}

function oneOf<Name extends string>(flag: string, given: string, names: readonly Name[]): Name {
  const found = names.find((name) => name === given);
  if (found !== undefined) return found;
  const near = nearest(given, [...names]);
  const hint = near === null ? `Expected one of ${names.join(", ")}.` : `Did you mean "${near}"?`;
  throw new UsageError(`${flag} ${given}: unknown value. ${hint}`);
}

function asJson(file: string, verdict: HistoryVerdict, wallMs: { read: number; check: number }) {
  const { valid, reason, statistics } = verdict;
  return {
    file,
    verdict: valid === "unknown" ? "unknown" : valid ? "held" : "violated",
    reason,
    statistics,
    anomalies: verdict.anomalies,
    wallMs,
  };
}

function screen(
  file: string,
  ops: readonly Op[],
  verdict: HistoryVerdict,
  colors: Paint,
): string[] {
  const { statistics, valid, anomalies } = verdict;
  const { sent } = statistics;
  // In a valid history, every anomaly is one that the flags allow.
  let word =
    anomalies.length > 0
      ? colors.yellow(STATUS_LABELS.expected)
      : colors.green(STATUS_LABELS.passed);
  if (valid === "unknown") word = colors.yellow(STATUS_LABELS.inconclusive);
  if (valid === false) word = colors.red(colors.bold(STATUS_LABELS.violated));
  const lines = [
    `${file}: ${plural(statistics.ops, "op")}, ${plural(statistics.keys, "key")}, ` +
      `${grouped(sent.ok)} acknowledged, ${grouped(sent.info)} indeterminate and ` +
      `${grouped(sent.fail)} failed sends, ${plural(statistics.polled, "record")} polled`,
    "",
  ];
  const byIndex = new Map(ops.map((op) => [op.index, op]));
  for (const anomaly of anomalies) lines.push(...anomalyLines(anomaly, byIndex, colors));
  const because = valid === false ? "" : `  ${verdict.reason}`;
  lines.push(`${word}${because}`);
  return lines;
}

function anomalyLines(
  anomaly: JudgedAnomaly,
  byIndex: ReadonlyMap<number, Op>,
  colors: Paint,
): string[] {
  const { name, allowed, count, description } = anomaly;
  const title = allowed === null ? colors.red(colors.bold(name)) : colors.dim(name);
  const lines = [`${title}  ${plural(count, "case")}${allowed === null ? "" : ` (${allowed})`}`];
  lines.push(`  must hold  ${description}`);
  for (const finding of anomaly.findings.slice(0, allowed === null ? SHOWN : 1)) {
    lines.push(`  observed   ${wrap(finding.observed, screenWidth(), INDENT)}`);
    for (const index of finding.ops.slice(0, OPS_SHOWN)) {
      const op = byIndex.get(index);
      if (op !== undefined) lines.push(`${" ".repeat(INDENT)}${colors.dim(shorten(writeOp(op)))}`);
    }
  }
  lines.push("");
  return lines;
}

function shorten(text: string): string {
  return text.length <= 160 ? text : `${text.slice(0, 157)}...`;
}
