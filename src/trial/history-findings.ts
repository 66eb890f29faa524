/**
 * Judges the history with the black-box checkers and turns what they found into findings, so that one
 * place decides what is outside the guarantee.
 */
import { checkHistory, type JudgedAnomaly, READS_UNCOMMITTED } from "../checks/checkers/index.ts";
import type { Finding } from "../checks/finding.ts";
import type { ClusterFacts } from "../checks/invariants/index.ts";
import type { HistoryTable } from "../observe/history/table.ts";
import type { Micros } from "../sim/index.ts";
import type { TrialPhase } from "./result.ts";
import { withoutStrangers } from "./strangers.ts";
import { partitionOfKey, type TopicLives, topicOfKey } from "./topic-lives.ts";

type FindingScope = Pick<Finding, "topic" | "partition" | "life">;

export interface HistoryFindings {
  /** Of many of one kind the first ones. */
  readonly findings: readonly Finding[];
  /** How many there are of each kind. */
  readonly counts: ReadonlyMap<string, number>;
  /** Why nothing can be said; null when something can. */
  readonly unknown: string | null;
}

interface JudgedTrial {
  readonly facts: ClusterFacts;
  readonly phases: readonly TrialPhase[];
  /** Has clients from outside. */
  readonly options: { readonly outside?: unknown };
}

export function historyFindings(
  history: HistoryTable,
  { facts, phases, options }: JudgedTrial,
  lives: TopicLives | null = null,
): HistoryFindings {
  const ops = options.outside === undefined ? history : withoutStrangers(history);
  if (ops.length === 0) return { findings: [], counts: new Map(), unknown: null };
  const finalPhase = phases.some(({ name }) => name === "final reads");
  const verdict = checkHistory(ops, {
    subVia: ["assign"],
    idempotence: facts.producers.every(({ idempotent }) => idempotent),
    finalPhase,
    // Without transactions each op sends one record.
    atomicOps: facts.transactions === true,
  });
  const findings: Finding[] = [];
  const counts = new Map<string, number>();
  const end = phases[phases.length - 1]?.to ?? 0;
  const placeOf = (key: string): FindingScope => {
    const life = lives?.lifeOf(key) ?? null;
    return life === null ? partitionOf(key) : { ...partitionOf(key), life };
  };
  for (const anomaly of verdict.anomalies) {
    // "Allowed" by settings is not worth a word; a case excused by acks is told with its clause.
    const bySettings = anomaly.allowed !== null && anomaly.outsideCount < anomaly.count;
    if (bySettings) continue;
    const reported = anomaly.findings.filter(({ outside }) => outside !== READS_UNCOMMITTED);
    if (reported.length === 0) continue;
    const isExcused = reported.length < anomaly.findings.length;
    counts.set(anomaly.name, anomaly.count - (isExcused ? anomaly.outsideCount : 0));
    for (const found of reported) {
      if (anomaly.name === "unseen") {
        findings.push(...unseenFindings(anomaly, found, { at: end, ...placeOf(found.key) }));
        continue;
      }
      // A finding stands when the last of the ops that prove it has completed; that a value is
      // gone for good, at the end.
      const gone = anomaly.name === "lost-write" || anomaly.name === "inconsistent-offsets";
      let at = gone ? end : 0;
      for (const index of found.ops) at = Math.max(at, ops.time[index] ?? 0);
      findings.push({
        check: anomaly.name,
        at,
        description: anomaly.description,
        observed: found.observed,
        ...placeOf(found.key),
        ...(found.offsets.length === 0 ? {} : { offset: offsetOf(anomaly, found.offsets) }),
        ...(found.values[0] === undefined ? {} : { record: found.values[0] }),
        ...(isOfReader(anomaly) ? { wentOnAt: found.offsets[1] as number } : {}),
        ...(found.values.length < 2 ? {} : { others: found.values.slice(1) }),
      });
    }
  }
  const unknown = verdict.valid === "unknown" ? verdict.reason : null;
  return { findings, counts, unknown };
}

/** Two offsets: what a reader had polled last, and where it went on. */
function isOfReader({ name }: JudgedAnomaly): boolean {
  return name.endsWith("poll-skip") || name.endsWith("nonmonotonic-poll");
}

/** The offset that a finding is about; a duplicate is the later of its places. */
function offsetOf(anomaly: JudgedAnomaly, offsets: readonly number[]): number {
  return anomaly.name === "duplicate" ? Math.max(...offsets) : (offsets[0] as number);
}

/** Each value by itself: they may have been lost for different reasons. */
function unseenFindings(
  anomaly: JudgedAnomaly,
  found: JudgedAnomaly["findings"][number],
  where: FindingScope & { readonly at: Micros },
): Finding[] {
  return found.values.map((record, i) => ({
    check: anomaly.name,
    ...where,
    description: anomaly.description,
    observed: i === 0 ? found.observed : `${found.key}: "${record}" was never polled`,
    // Offsets that no acknowledgement told are left out: then the lists do not match.
    ...(found.offsets.length === found.values.length ? { offset: found.offsets[i] as number } : {}),
    record,
  }));
}

/** `orders-0` or `orders@2-0` as topic and partition; nothing for a key of another form. */
function partitionOf(key: string): FindingScope {
  return key.includes("-") ? { topic: topicOfKey(key), partition: partitionOfKey(key) } : {};
}
