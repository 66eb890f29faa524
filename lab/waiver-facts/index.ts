/**
 * Tests the sentences that a result prints for its waivers against the trace. It shares no state with
 * src/checks, and takes only the names and reasons of the waivers from there. It is written for trials on
 * the model, because real Kafka emits only some of the observations.
 */
import { type WaiverId, waiversOf } from "../../src/checks/waivers/table.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import type { Trial } from "../../src/trial/trial.ts";
import { Evidence } from "./evidence.ts";
import { holds, isKnown, type Slots } from "./statement.ts";
import { WAIVER_FACTS } from "./table.ts";

interface Printed {
  readonly waiver: WaiverId;
  readonly reason: string;
  readonly because?: string;
  /** The partition in which the cause must be. */
  readonly log: string | undefined;
  /** The offset of a lost record. */
  readonly lost: number | undefined;
}

/** These findings can be in another partition than their cause. */
const ACROSS_PARTITIONS: readonly string[] = ["SumKept", "StreamedOnce"];
const LOSSES: readonly string[] = [
  "NoAcknowledgedWriteLost",
  "NoCommittedRecordLost",
  "lost-write",
];

function printedIn({ outside, harmedRecords = [] }: TrialResult): Printed[] {
  const ofFindings = outside.map(
    ({ waiver, reason, because, check, topic, partition, offset }) => ({
      waiver: waiver as WaiverId,
      reason,
      because,
      lost: LOSSES.includes(check) ? offset : undefined,
      log:
        partition === undefined || ACROSS_PARTITIONS.includes(check)
          ? undefined
          : `${topic}-${partition}`,
    }),
  );
  const ofRecords = harmedRecords.flatMap((records) => {
    const { figure, cause } = records;
    if (cause === null || !["lost", "skipped", "duplicated"].includes(figure)) return [];
    const { name, reason } = cause;
    const rows = waiversOf(name);
    const row = rows.find((candidate) => candidate.reason === reason) ?? rows[0];
    const log = figure === "lost" ? records.partition.replace(/@\d+/, "") : undefined;
    const offsets = (figure === "lost" && records.offsets) || [undefined];
    return row === undefined ? [] : offsets.map((lost) => ({ waiver: row.id, reason, log, lost }));
  });
  return [
    ...new Map(
      [...ofFindings, ...ofRecords].map((printed) => [JSON.stringify(printed), printed]),
    ).values(),
  ];
}

function* falseStatements(
  { waiver, reason, because, log, lost }: Printed,
  evidence: Evidence,
): Iterable<string> {
  const facts = WAIVER_FACTS[waiver];
  const subject =
    log === undefined
      ? waiver
      : `${waiver} in ${log}${lost === undefined ? "" : ` at offset ${lost}`}`;
  if (!facts.reason({ log, lost } as Slots, evidence)) yield `${subject}: "${reason}" is false`;
  if (because === undefined) return;
  // Observations have the bytes of a value, and some sentences have its text.
  const encodings = [because, Buffer.from(because).toString("latin1")];
  if (!isKnown(facts.because, because)) yield `${subject}: no rule tests "${because}"`;
  else if (!encodings.some((text) => holds(facts.because, text, evidence, { log, lost })))
    yield `${subject}: "${because}" is false`;
}

/** Call this in `onWorld`. The returned function lists the false statements in the trial's result. */
export function watchWaiverFacts(trial: Trial): (result: TrialResult) => string[] {
  const evidence = new Evidence(trial);
  return (result) => [
    ...new Set(printedIn(result).flatMap((printed) => [...falseStatements(printed, evidence)])),
  ];
}
