/**
 * Turns a history's anomalies into a verdict.
 *
 * An anomaly is allowed if Kafka does not rule it out under the given settings. An individual
 * finding can also be exempt, such as a loss under acks=1; see `Finding.outside`.
 */

import type { Op } from "../../observe/history/history.ts";
import type { HistoryTable } from "../../observe/history/table.ts";
import { type AnalysisOptions, analysis, type HistoryAnalysis } from "./analysis.ts";
import { ANOMALIES, ANOMALY_NAMES, type AnomalyName } from "./anomaly.ts";
import { type Finding, READS_UNCOMMITTED } from "./findings.ts";

/** The options of `checkHistory`, which describe how the history was recorded. */
export interface CheckOptions extends AnalysisOptions {
  /** How consumers get their partitions. With "subscribe", a rebalance may move any position. */
  readonly subVia: readonly ("assign" | "subscribe")[];
  /** The consumers' isolation level. Default "read_committed". */
  readonly isolationLevel?: "read_committed" | "read_uncommitted";
  /** Whether the producers are idempotent or never retry. Default true. */
  readonly idempotence?: boolean;
  /** Whether the history ends by reading every partition in full. Default true. */
  readonly finalPhase?: boolean;
  /**
   * Additional anomalies to allow, each with a reason such as retention, compaction or unclean
   * election.
   */
  readonly allow?: Readonly<Partial<Record<AnomalyName, string>>>;
}

/** An anomaly that a history has, with its findings and whether it is allowed. */
export interface JudgedAnomaly {
  readonly name: AnomalyName;
  /** The property that the anomaly violates. */
  readonly description: string;
  readonly source: string;
  /** A description of the first violation, or of the first finding if all are exempt. */
  readonly observed: string;
  /** Why the anomaly is allowed, or null if it is a violation. */
  readonly allowed: string | null;
  /** The total number of findings. `outsideCount` of them are exempt. */
  readonly count: number;
  readonly outsideCount: number;
  readonly findings: readonly Finding[];
}

/** The result of `checkHistory`. */
export interface HistoryVerdict {
  /** False if the history has an anomaly that is not allowed, and `unknown` if it proves nothing. */
  readonly valid: true | false | "unknown";
  /** A summary of the reason for the verdict. */
  readonly reason: string;
  /** Violations first, then allowed anomalies. */
  readonly anomalies: readonly JudgedAnomaly[];
  /** Counts of what the history contains. */
  readonly statistics: HistoryAnalysis["statistics"];
}

/**
 * Checks a client history for anomalies such as lost writes, duplicates and aborted reads. The
 * history can come from a trial or from a real cluster.
 *
 * @param history The ops, in real-time order. Values must be unique within each partition.
 * @param options How the clients were configured, which determines the allowed anomalies.
 * @returns The verdict. `valid` is false if there is a violation. It is "unknown" if the history is
 *   malformed, a checker crashed, or there was nothing to check.
 * @example
 * ```ts
 * const { valid, reason } = checkHistory(readHistory(text), { subVia: ["assign"] });
 * ```
 */
export function checkHistory(
  history: readonly Op[] | HistoryTable,
  options: CheckOptions,
): HistoryVerdict {
  return judge(analysis(history, options), options);
}

export function judge(result: HistoryAnalysis, options: CheckOptions): HistoryVerdict {
  const anomalies = classifyAnomalies(result, allowedAnomalies(options));
  const violations = anomalies.filter((anomaly) => anomaly.allowed === null);
  const { statistics, broken, vacuous } = result;
  const verdict = (valid: HistoryVerdict["valid"], reason: string): HistoryVerdict => ({
    valid,
    reason,
    anomalies,
    statistics,
  });
  // A malformed history can cause spurious findings, so neither a pass nor a failure can be
  // trusted.
  if (broken.length > 0) return verdict("unknown", broken.join("; "));
  if (violations.length > 0) {
    return verdict(
      false,
      violations.map(({ name, observed }) => `${name}: ${observed}`).join("; "),
    );
  }
  // A history without polls is not vacuous if its unread values were checked and found to be
  // exempt.
  const isReasoned = anomalies.some(
    ({ name, outsideCount }) => name === "unseen" && outsideCount > 0,
  );
  if (vacuous.length > 0 && !isReasoned) {
    return verdict("unknown", `nothing was tested: ${vacuous[0]}`);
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

/** Returns the anomalies that Kafka permits under these settings, each with its reason. */
export function allowedAnomalies(options: CheckOptions): ReadonlyMap<AnomalyName, string> {
  const allowed = new Map<AnomalyName, string>();
  const allow = (reason: string, ...names: AnomalyName[]) => {
    for (const name of names) allowed.set(name, reason);
  };
  allow("other producers' records can be interleaved at any time", "int-send-skip");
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
    const reason = "without idempotence, a retry may be duplicated or reordered";
    allow(reason, "duplicate", "nonmonotonic-send", "int-nonmonotonic-send");
  }
  if (options.finalPhase === false) {
    allow("the history has no final reads", "unseen");
  }
  for (const name of ANOMALY_NAMES) {
    const reason = options.allow?.[name];
    if (reason !== undefined) allow(reason, name);
  }
  return allowed;
}

function classifyAnomalies(
  result: HistoryAnalysis,
  allowed: ReadonlyMap<AnomalyName, string>,
): JudgedAnomaly[] {
  const judged: JudgedAnomaly[] = [];
  for (const name of ANOMALY_NAMES) {
    const list = result.findings.get(name);
    if (list === undefined) continue;
    const shown = list.kept.find((finding) => finding.outside === undefined) ?? list.kept[0];
    const exempt = list.outsideCount === list.count ? (list.kept[0]?.outside ?? null) : null;
    judged.push({
      name,
      description: ANOMALIES[name].description,
      source: ANOMALIES[name].source,
      observed: shown?.observed ?? `${list.count} cases`,
      allowed: allowed.get(name) ?? exempt,
      count: list.count,
      outsideCount: list.outsideCount,
      findings: [...list.kept],
    });
  }
  return judged.sort((a, b) => Number(a.allowed !== null) - Number(b.allowed !== null));
}
