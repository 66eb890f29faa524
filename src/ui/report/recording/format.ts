/**
 * The format of a recording: the data about one trial that a report embeds as compact JSON.
 *
 * It has three levels of detail:
 * - Facts hold every state transition in full.
 * - Columns hold per-record events (appends, high watermarks, sends, polls) as integer arrays. The timeline
 *   draws them, and each partition's trail has what it takes to follow one record.
 * - The window holds every message and observation around the focus, with Kafka's field names.
 *   Recording a different window means running the trial again.
 *
 * Times are virtual microseconds. In columns, they are delta-encoded.
 */

import type { ToolVersion } from "../../../analysis/replay/failure-file.ts";
import type { Summary } from "../../../analysis/summary/summary.ts";
import type { Fault } from "../../../faults/plan.ts";
import type { Txn } from "../../../model/zookeeper/txn.ts";
import type { Override } from "../../../scenario/overrides.ts";
import type { ResolvedScenario } from "../../../scenario/scenario.ts";
import type { ScenarioFile } from "../../../scenario/scenario-file.ts";
import type { Requirements } from "../../../trial/failure/findings.ts";
import type { TrialFinding } from "../../../trial/failure/trial-finding.ts";
import type { Question } from "../../../trial/gate/question.ts";
import type { Load } from "../../../trial/outcome/health/load.ts";
import type { TrialResult } from "../../../trial/result.ts";
import type { StepRow, StepTable } from "../../../trial/steps/step-table.ts";
import type { RecordedTrail } from "./trail-format.ts";

export interface Recording {
  readonly tool: ToolVersion;
  readonly trial: RecordedTrial;
  readonly summary: Summary;
  /** What the user asked of the trial. A rerun in the page has to answer the same. */
  readonly question: RecordedQuestion;
  /** What the scenario's settings leave untested or qualify. */
  readonly notes: NonNullable<ResolvedScenario["notes"]>;
  readonly overrides: readonly Override[];
  /** Null for a failure file, which has only the resolved scenario and the recorded plan. */
  readonly source: ScenarioSource | null;
  /** The indexes of the scenario's faults that no seed has generated. */
  readonly writtenFaults: readonly number[];
  /** True if the source is a shipped scenario, which settings files override. */
  readonly isShipped?: boolean | undefined;
  readonly commands: readonly (readonly [label: string, command: string, use?: string])[];
  readonly nodes: readonly RecordedNode[];
  /** Names such as `orders-0`, sorted by topic and number. */
  readonly partitions: readonly string[];
  /** The finding that the report opens on. */
  readonly finding: TrialFinding | null;
  /** The records that the verdict counts as lost, in order of acknowledgment. */
  readonly lost: readonly RecordedLoss[];
  readonly focus: Moment;
  /** Absent unless the trial took `steps` or `quorumSteps`. */
  readonly stepTable?: StepTable<RecordedStep>;
  readonly faults: readonly RecordedFault[];
  readonly facts: readonly RecordedFact[];
  /** Record values and error names. Columns refer to them by index. */
  readonly strings: readonly string[];
  readonly batches: BatchColumns;
  readonly log: LogColumns;
  readonly sends: SendColumns;
  readonly polls: PollColumns;
  /** By partition. */
  readonly trails: readonly RecordedTrail[];
  /** Absent if no group committed an offset. */
  readonly commits?: CommitColumns;
  /** Absent if no record was due, and no reader had any lag. */
  readonly charts?: RecordedCharts;
  readonly zookeeper: RecordedZooKeeper;
  readonly window: RecordedWindow;
}

export interface RecordedQuestion extends Question {
  /** What a failure file has kept of a property's failure, with the fingerprint of that trial. */
  readonly stored?: Pick<Requirements, "property" | "violations" | "failedAt"> & {
    readonly fingerprint: string;
  };
}

/** What `trial run` resolves with a seed. */
export interface ScenarioSource extends Pick<ScenarioFile, "file" | "value"> {
  readonly overrides: readonly Override[];
  /** The notes from reading the settings files. */
  readonly notes: Recording["notes"];
}

/** The result without its history. */
export type RecordedTrial = Omit<TrialResult, "history">;

export interface RecordedNode {
  readonly name: string;
  readonly group: string;
  /** The node's second role, if it is both a broker and a controller. */
  readonly also?: { readonly name: string; readonly group: string };
}

export interface Moment {
  readonly at: number;
  readonly description: string;
}

export interface RecordedStep extends StepRow {
  /** The last microsecond of the step, in which the cluster was in the state that its cells show. */
  readonly at: number;
  /** True if it was not possible, as after a repair of the variant. */
  readonly isSkipped: boolean;
}

export interface RecordedLoss {
  /** When it was acknowledged. */
  readonly at: number;
  readonly partition: number;
  /** -1 if no client learned it. */
  readonly offset: number;
  /** Index into `strings`, or -1 for null. */
  readonly value: number;
  /** The row in `sends`, or -1 if it has none. */
  readonly send: number;
}

export interface RecordedFault {
  readonly fault: Fault;
  readonly description: string;
  readonly targets: readonly string[];
  readonly from: number;
  /** Null if the fault was instantaneous or lasted until the end of the trial. */
  readonly to: number | null;
}

/** One observation in full. Only transitions have a mark and a description. */
export type RecordedFact = readonly [
  at: number,
  node: number,
  fact: { readonly kind: string; readonly [field: string]: unknown },
  mark?: string,
  description?: string,
];

/** Batches as their leaders wrote them. Every replica that appends a batch refers to the same row. */
export interface BatchColumns {
  readonly partition: readonly number[];
  readonly baseOffset: readonly number[];
  readonly epoch: readonly number[];
  readonly count: readonly number[];
}

/** The values of `LogColumns.change`. */
export const LogChange = {
  Append: 0,
  HighWatermark: 1,
  Truncate: 2,
  Load: 3,
  Start: 4,
  Delete: 5,
} as const;

/** Changes to the replicas' logs, in time order. */
export interface LogColumns {
  readonly at: readonly number[];
  /** node * number of partitions + partition. */
  readonly replica: readonly number[];
  readonly change: readonly number[];
  /** Batch number, high watermark, log start offset, or log end offset. */
  readonly value: readonly number[];
}

export const SendOutcome = { Open: 0, Ok: 1, Fail: 2, Indeterminate: 3 } as const;

/** One row per record that a producer sent, in order of first attempt. */
export interface SendColumns {
  readonly at: readonly number[];
  readonly node: readonly number[];
  readonly partition: readonly number[];
  /** Time from the first attempt to the result, or 0 if there is no result yet. */
  readonly took: readonly number[];
  readonly outcome: readonly number[];
  readonly offset: readonly number[];
}

/** One row per partition in each poll. */
export interface PollColumns {
  readonly at: readonly number[];
  readonly node: readonly number[];
}

/** Stands for a committed offset that was removed. */
export const NO_OFFSET: number = -1;

/** One row for each change of a group's committed offset in a partition. */
export interface CommitColumns {
  readonly groups: readonly string[];
  readonly at: readonly number[];
  /** Index into `groups`. */
  readonly group: readonly number[];
  readonly partition: readonly number[];
  readonly offset: readonly number[];
}

/** Throughput, latency and lag over time. Each array of numbers has an entry per interval, from time 0. */
export interface RecordedCharts {
  /** The length of an interval. */
  readonly step: number;
  /** The names of the series: partitions or, if there are many, topics. The last may sum several topics. */
  readonly series: readonly string[];
  /** Present if every producer has a `throughput`. The load and the lags are then bytes, and not records. */
  readonly isInBytes?: true;
  /** Absent if no record was due. */
  readonly load?: RecordedLoad;
  /** The highest peak first. */
  readonly lags: readonly RecordedLag[];
}

export interface RecordedLoad {
  readonly due: readonly number[];
  /** By series, the acknowledgments that arrived in each interval. */
  readonly acknowledged: readonly (readonly number[])[];
  /** The sends that failed in each interval. */
  readonly failed: readonly number[];
  /** Of all records. */
  readonly latency: readonly IntervalLatency[];
  readonly latencyBySeries: readonly (readonly IntervalLatency[])[];
}

/** The latency of the records that were due in an interval, or null if none was sent. */
export type IntervalLatency = Pick<Load, "p50" | "p99"> | null;

export interface RecordedLag {
  readonly client: string;
  readonly peak: number;
  /** By series, the lag at the time in each interval when the reader's total was highest. */
  readonly records: readonly (readonly number[])[];
  /** By partition, the highest lag in each interval. It lists only the intervals with a change. */
  readonly partitions: { readonly [name: string]: RecordedSteps };
}

export interface RecordedSteps {
  readonly intervals: readonly number[];
  readonly values: readonly number[];
}

export interface RecordedZooKeeper {
  readonly txns: readonly (readonly [zxid: number, txn: Txn])[];
  /** Each row records the time at which a server had applied all transactions up to `txn`. */
  readonly at: readonly number[];
  readonly node: readonly number[];
  /** Index into `txns`, or -1 if the server starts from an empty state. */
  readonly txn: readonly number[];
}

/** Every message and observation in a time range. */
export interface RecordedWindow {
  readonly from: number;
  readonly to: number;
  /** Message type names. Messages refer to them by index. */
  readonly types: readonly string[];
  readonly messages: readonly RecordedMessage[];
  readonly observations: readonly (readonly [
    at: number,
    node: number,
    fact: object,
    description: string,
  ])[];
}

export type RecordedMessage = readonly [
  sentAt: number,
  /** -1 if the message never arrived. */
  arrivedAt: number,
  from: number,
  to: number,
  type: number,
  /** The partitions that the message mentions. */
  partitions: readonly number[],
  body: unknown,
];
