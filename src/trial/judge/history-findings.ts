/**
 * Runs the black-box checkers on the history and converts their anomalies to findings, so that the
 * same waivers apply to them as to invariants.
 */

import { processName } from "../../checks/checkers/findings.ts";
import {
  type AnomalyName,
  allowedAnomalies,
  analysis,
  type CheckOptions,
  type HistoryVerdict,
  type JudgedAnomaly,
  judge,
  READS_UNCOMMITTED,
} from "../../checks/checkers/index.ts";
import type { Finding } from "../../checks/finding.ts";
import type { ClusterFacts } from "../../checks/invariants/index.ts";
import type { Waivers } from "../../checks/waivers/waivers.ts";
import type { HistoryTable } from "../../observe/history/table.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Micros } from "../../sim/index.ts";
import type { ClientProcesses, HistoryRecorder } from "../../workloads/history-recorder.ts";
import {
  partitionOfKey,
  type TopicIncarnations,
  topicOfKey,
} from "../outcome/records/topic-incarnations.ts";
import type { TrialPhase } from "../result.ts";

type FindingScope = Pick<Finding, "topic" | "partition" | "life">;

export interface HistoryFindings {
  /** The first findings of each kind. */
  readonly findings: readonly Finding[];
  /** The total count of each kind. */
  readonly counts: ReadonlyMap<string, number>;
  /** Why the history is inconclusive, or null. It is either idle or malformed. */
  readonly unknown: { readonly why: string; readonly isIdle: boolean } | null;
  /** Returns why an anomaly could not have been reported, or null if it was checked. */
  readonly skipReason: (anomaly: AnomalyName) => string | null;
}

interface CheckedTrial {
  readonly facts: ClusterFacts;
  readonly phases: readonly TrialPhase[];
  readonly cluster?: { readonly waivers: Pick<Waivers, "blockedWrites"> | null };
  readonly scenario: Pick<Scenario, "clients">;
  readonly recorder: Pick<HistoryRecorder, "clients">;
  /** Set if the trial has external clients. */
  readonly options: { readonly outside?: unknown };
}

export function historyFindings(
  ops: HistoryTable,
  { facts, phases, options, cluster, scenario, recorder }: CheckedTrial,
  incarnations: TopicIncarnations | null = null,
): HistoryFindings {
  if (ops.length === 0) {
    const skipReason = () => "no client recorded a history";
    return { findings: [], counts: new Map(), unknown: null, skipReason };
  }
  const finalPhase = phases.some(({ name }) => name === "final reads");
  const checkOptions: CheckOptions = {
    subVia: ["assign"],
    idempotence: facts.producers.every(({ idempotent }) => idempotent),
    finalPhase,
    // Without transactions, each operation sends one record.
    atomicOps: facts.transactions === true,
  };
  const analyzed = analysis(ops, checkOptions);
  const verdict = judge(analyzed, checkOptions);
  const findings = cluster?.waivers?.blockedWrites() ?? [];
  const counts = new Map<string, number>();
  const named = scenario.clients === undefined ? [] : recorder.clients;
  const end = phases[phases.length - 1]?.to ?? 0;
  const placeOf = (key: string): FindingScope => {
    const incarnation = incarnations?.incarnationOf(key) ?? null;
    return incarnation === null ? partitionOf(key) : { ...partitionOf(key), life: incarnation };
  };
  for (const anomaly of verdict.anomalies) {
    // Skip anomalies that the settings allow. Those allowed by `acks` are reported with their
    // waiver.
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
      // A finding is dated by the last operation that proves it. A permanent loss is only proven at
      // the end.
      const gone = anomaly.name === "lost-write" || anomaly.name === "inconsistent-offsets";
      let at = gone ? end : 0;
      for (const index of found.ops) at = Math.max(at, ops.time[index] ?? 0);
      findings.push({
        check: anomaly.name,
        at,
        description: anomaly.description,
        observed: withClientName(found.observed, ops.at(found.ops[0] ?? 0).process, named),
        ...placeOf(found.key),
        ...(found.offsets.length === 0 ? {} : { offset: offsetOf(anomaly, found.offsets) }),
        ...(found.values[0] === undefined ? {} : { record: found.values[0] }),
        ...(isOfReader(anomaly) ? { wentOnAt: found.offsets[1] as number } : {}),
        ...(found.values.length < 2 ? {} : { others: found.values.slice(1) }),
      });
    }
  }
  // The clients of a served cluster need not write anything, and may delete what they wrote.
  const mayBeEmpty = options.outside !== undefined && analyzed.broken.length === 0;
  const unknown =
    verdict.valid === "unknown" && !mayBeEmpty
      ? { why: verdict.reason, isIdle: analyzed.broken.length === 0 }
      : null;
  const allowed = allowedAnomalies(checkOptions);
  const skipReason = (name: AnomalyName) =>
    allowed.get(name) ?? missingEvidence(name, verdict, facts, ops);
  return { findings, counts, unknown, skipReason };
}

/** The checkers know a client only by its process number, which follows the partition's name. */
function withClientName(observed: string, id: number, clients: readonly ClientProcesses[]): string {
  const client = clients.find(({ first, count }) => first <= id && id < first + count);
  return client ? observed.replace(`: ${processName(id)} `, `: ${client.name} `) : observed;
}

/** Returns what the history lacks for showing an anomaly, or null if it could show it. */
function missingEvidence(
  name: AnomalyName,
  { valid, statistics }: HistoryVerdict,
  facts: ClusterFacts,
  ops: HistoryTable,
): string | null {
  if (valid === "unknown") return "the history is inconclusive";
  if (statistics.polled === 0) return "no record was read";
  if (statistics.sent.ok === 0) return "no write was acknowledged";
  const hasTransactions = facts.transactions === true;
  if (name === "G1a" && statistics.sent.fail === 0) return "no write failed";
  const needsTransactions = name === "G1b" || name === "int-nonmonotonic-send";
  if (!needsTransactions || hasTransactions) return null;
  for (let position = 0; position < ops.length; position++) {
    if (ops.extrasAt(position)?.writtenAt !== undefined)
      return "the history lists an application's transactional sends one by one";
  }
  return "the workload has no transactions";
}

/**
 * These anomalies have two offsets: the last one polled, and the one at which the consumer
 * continued.
 */
function isOfReader({ name }: JudgedAnomaly): boolean {
  return name.endsWith("poll-skip") || name.endsWith("nonmonotonic-poll");
}

/** For a duplicate, the relevant offset is the later one. */
function offsetOf(anomaly: JudgedAnomaly, offsets: readonly number[]): number {
  return anomaly.name === "duplicate" ? Math.max(...offsets) : (offsets[0] as number);
}

/** Creates one finding per value, because each may have been lost for a different reason. */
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
    // Unknown offsets are omitted, in which case the two lists do not line up.
    ...(found.offsets.length === found.values.length ? { offset: found.offsets[i] as number } : {}),
    record,
  }));
}

/** Parses `orders-0` or `orders@2-0`. Returns an empty object for any other key. */
function partitionOf(key: string): FindingScope {
  return key.includes("-") ? { topic: topicOfKey(key), partition: partitionOfKey(key) } : {};
}
