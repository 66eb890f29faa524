/**
 * The verdict on a history: which of the anomalies found are allowed, and what follows.
 *
 * Allowed is what Kafka does not promise under the given settings. A single
 * finding can be outside the guarantee on its own (a loss under acks=1); see `Finding.outside`.
 */

import type { Op } from "../../observe/history/history.ts";
import type { HistoryTable } from "../../observe/history/table.ts";
import { type WithFormerNames, withFormerNames } from "../../util/former-names.ts";
import { type AnalysisOptions, analysis, type HistoryAnalysis } from "./analysis.ts";
import { ANOMALIES, ANOMALY_NAMES, type AnomalyName } from "./anomaly.ts";
import { type Finding, READS_UNCOMMITTED } from "./findings.ts";

export interface CheckOptions extends AnalysisOptions {
  /** How consumers get their partitions. With "subscribe" a rebalance may move any position. */
  readonly subVia: readonly ("assign" | "subscribe")[];
  /** Default "read_committed". */
  readonly isolationLevel?: "read_committed" | "read_uncommitted";
  /** Whether producers are idempotent, or never retry. Default true. */
  readonly idempotence?: boolean;
  /** Whether the history ends with reads of everything. Default true. */
  readonly finalPhase?: boolean;
  /** More that is allowed, each with its reason: retention, compaction, unclean election, ... */
  readonly allow?: Readonly<Partial<Record<AnomalyName, string>>>;
}

export type JudgedAnomaly = WithFormerNames<Judged>;

interface Judged {
  readonly name: AnomalyName;
  /** What must hold. */
  readonly description: string;
  readonly source: string;
  /** What was seen: the first finding that counts. */
  readonly observed: string;
  /** Why it is no violation; null if it is one. */
  readonly allowed: string | null;
  /** All cases found, and how many of them are outside the guarantee. */
  readonly count: number;
  readonly outsideCount: number;
  readonly findings: readonly WithFormerNames<Finding>[];
}

export interface HistoryVerdict {
  readonly valid: true | false | "unknown";
  /** Why, in one sentence. */
  readonly reason: string;
  /** Violations first, then what is allowed. */
  readonly anomalies: readonly JudgedAnomaly[];
  readonly statistics: HistoryAnalysis["statistics"];
}

export function checkHistory(
  history: readonly Op[] | HistoryTable,
  options: CheckOptions,
): HistoryVerdict {
  return judge(analysis(history, options), options);
}

export function judge(result: HistoryAnalysis, options: CheckOptions): HistoryVerdict {
  const anomalies = judgeAnomalies(result, allowedAnomalies(options));
  const violations = anomalies.filter((anomaly) => anomaly.allowed === null);
  const { statistics, broken, vacuous } = result;
  const verdict = (valid: HistoryVerdict["valid"], reason: string): HistoryVerdict => ({
    valid,
    reason,
    anomalies,
    statistics,
  });
  // A history that breaks its own rules makes findings of them: neither yes nor no can be trusted.
  if (broken.length > 0) return verdict("unknown", broken.join("; "));
  if (violations.length > 0) {
    return verdict(
      false,
      violations.map(({ name, observed }) => `${name}: ${observed}`).join("; "),
    );
  }
  // Where each value that nobody polled has its reason, they have been judged.
  const isReasoned = anomalies.some(
    ({ name, outsideCount }) => name === "unseen" && outsideCount > 0,
  );
  if (vacuous.length > 0 && !isReasoned) {
    return verdict("unknown", `nothing was put to the test: ${vacuous[0]}`);
  }
  const { ok, info } = statistics.sent;
  return verdict(
    true,
    `${ok} acknowledged and ${info} indeterminate sends against ${statistics.polled} polled records`,
  );
}

const CIRCULAR_READS = ["G1c", "G1c-process", "G1c-realtime"] as const;
const WRITE_CYCLES = [
  "G0",
  "G0-process",
  "G0-realtime",
  "G1c-ww",
  "G1c-ww-process",
  "G1c-ww-realtime",
] as const;

/** What Kafka does not promise under these settings, with the reason. */
export function allowedAnomalies(options: CheckOptions): ReadonlyMap<AnomalyName, string> {
  const allowed = new Map<AnomalyName, string>();
  const allow = (reason: string, ...names: AnomalyName[]) => {
    for (const name of names) allowed.set(name, reason);
  };
  allow("records of other producers come in between at any time", "int-send-skip");
  allow("Kafka does not isolate writes from each other", ...WRITE_CYCLES);
  if (options.atomicOps === false) {
    const reason = "without a transaction a record may be polled before the op that sent it ends";
    allow(reason, ...CIRCULAR_READS, "precommitted-read");
  }
  if (options.subVia.includes("subscribe")) {
    const reason = "a rebalance between two ops may move a subscribed consumer";
    allow(reason, "poll-skip", "nonmonotonic-poll");
  }
  if (options.isolationLevel === "read_uncommitted") {
    allow(READS_UNCOMMITTED, "G1a", "G1b", ...CIRCULAR_READS, "precommitted-read");
  }
  if (options.idempotence === false) {
    const reason = "a producer without idempotence may store a retry again, or later";
    allow(reason, "duplicate", "nonmonotonic-send", "int-nonmonotonic-send");
  }
  if (options.finalPhase === false) {
    allow("the history does not end with reads of everything", "unseen");
  }
  for (const name of ANOMALY_NAMES) {
    const reason = options.allow?.[name];
    if (reason !== undefined) allow(reason, name);
  }
  return allowed;
}

function judgeAnomalies(
  result: HistoryAnalysis,
  allowed: ReadonlyMap<AnomalyName, string>,
): JudgedAnomaly[] {
  const judged: JudgedAnomaly[] = [];
  for (const name of ANOMALY_NAMES) {
    const list = result.findings.get(name);
    if (list === undefined) continue;
    const shown = list.kept.find((finding) => finding.outside === undefined) ?? list.kept[0];
    const excused = list.outsideCount === list.count ? (list.kept[0]?.outside ?? null) : null;
    const anomaly: Judged = {
      name,
      description: ANOMALIES[name].description,
      source: ANOMALIES[name].source,
      observed: shown?.observed ?? `${list.count} cases`,
      allowed: allowed.get(name) ?? excused,
      count: list.count,
      outsideCount: list.outsideCount,
      findings: list.kept.map(withFormerNames),
    };
    judged.push(withFormerNames(anomaly));
  }
  return judged.sort((a, b) => Number(a.allowed !== null) - Number(b.allowed !== null));
}
