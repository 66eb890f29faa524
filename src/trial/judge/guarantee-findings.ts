/**
 * The parts of the three guarantees that only clients can see. The invariants watch the replicas, so they
 * miss a record that is lost, or an offset that is reused, in a way that no replica's log gives away.
 */
import type { Finding } from "../../checks/finding.ts";
import { type ClusterFacts, INVARIANTS } from "../../checks/invariants/index.ts";
import type { WaiverId } from "../../checks/waivers/table.ts";
import { FunctionCode, type HistoryTable, Type } from "../../observe/history/table.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatTime } from "../../sim/index.ts";
import { State } from "../outcome/records/records.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";
import type { Tally } from "../outcome/tally.ts";
import { UNREAD_LOG } from "./coverage.ts";
import type { Found } from "./findings.ts";
import { type AccountSources, placeOfRecord } from "./record-account.ts";

export interface FinishedTrial extends AccountSources {
  readonly tally: Tally;
  readonly scenario: Pick<Scenario, "admin">;
  readonly facts: Pick<ClusterFacts, "producers">;
}

type Guarantee = "NoAcknowledgedWriteLost" | "OffsetImmutability" | "OrderPerKey";

/** A finding, with its waiver if the history itself proves the cause. */
interface ClientFinding {
  /** The value ID of the record that is out of order. */
  readonly value?: number;
  readonly finding: Finding;
  readonly cause?: { readonly waiver: WaiverId; readonly because: string };
}

interface GuaranteeResults {
  readonly findings: readonly ClientFinding[];
  /** The part of each check that could not be evaluated, or null. */
  readonly unchecked: { readonly [Check in Guarantee]?: string | null };
}

/** Leaves out what the invariants have already found in the same partition. */
export function checkGuarantees(trial: FinishedTrial, found: Pick<Found, "has">): GuaranteeResults {
  const restated = [
    ...(mayReuseOffsets(trial) ? reusedOffsets(trial) : []).map((finding) => ({ finding })),
    ...storedOrderFindings(trial),
  ];
  return {
    findings: [
      ...restated.filter(({ finding }) => !found.has(finding)),
      ...keyOrderFindings(trial),
    ],
    unchecked: {
      OrderPerKey: trial.tally.keyOrder.unchecked,
      NoAcknowledgedWriteLost: uncheckedWrites(trial),
    },
  };
}

/** An offset can have been reused only if its first record is gone or has moved. */
function mayReuseOffsets({ tally: { records } }: FinishedTrial): boolean {
  return records.state.some(
    (state, value) =>
      (state !== State.Stored && state !== State.Unseen) || records.isDuplicated(value),
  );
}

/** True if the op at this position acknowledged its records with acks=all. A transaction always does. */
export function isDurable(ops: HistoryTable, position: number): boolean {
  if (position < 0) return false;
  return ops.functionAt(position) === FunctionCode.Txn || ops.acksAt(position) === -1;
}

/** Finds, for each partition, the first offset at which clients saw two different committed records. */
function reusedOffsets(trial: FinishedTrial): Finding[] {
  const { ops } = trial;
  const findings = new Map<number, Finding>();
  const held = ops.keys.map(() => new Map<number, number>());
  for (let position = 0; position < ops.length; position++) {
    if (ops.typeAt(position) !== Type.Ok) continue;
    for (let row = ops.rowStart(position); row < (ops.rowEnd[position] as number); row++) {
      const coded = ops.rowValue[row] as number;
      const offset = ops.rowOffset[row] as number;
      if (offset < 0 || (coded >= 0 && !isDurable(ops, position))) continue;
      const value = coded < 0 ? ~coded : coded;
      const partition = ops.values.keys[value] as number;
      const first = held[partition]?.get(offset) ?? value;
      held[partition]?.set(offset, first);
      if (first === value || findings.has(partition)) continue;
      const [one, other] = [ops.values.textOf(first), ops.values.textOf(value)];
      const observed = `clients saw both "${one}" and "${other}" committed at offset ${offset} of ${ops.keys[partition]}`;
      const finding = findingOf("OffsetImmutability", first, observed, trial);
      findings.set(partition, {
        ...finding,
        offset,
        others: [other],
        excusedAs: "inconsistent-offsets",
      });
    }
  }
  return [...findings.values()];
}

/** The history misses unreadable records if a consumer had read them in time. They still need a cause. */
export function unreadableFinding(trial: FinishedTrial): Finding | null {
  const [value] = trial.tally.records.unreadable();
  if (value === undefined) return null;
  const place = placeOfRecord(value, trial);
  return {
    ...place,
    at: trial.end,
    check: "unseen",
    description: "The final reads return every committed value.",
    observed: `${place.topic}-${place.partition}: the final read never reached "${trial.ops.values.textOf(value)}"`,
  };
}

/** Returns the part of NoAcknowledgedWriteLost that could not be checked, or null. */
function uncheckedWrites({ ops, tally: { records } }: FinishedTrial): string | null {
  const isUnread = (state: number, value: number): boolean =>
    state === State.Unreadable && isDurable(ops, records.acknowledgment[value] as number);
  return records.state.some(isUnread) ? UNREAD_LOG : null;
}

/**
 * Returns a finding for each record of a built-in producer that is stored after a later one. The invariant
 * compares only acknowledged offsets. An application's instance may have several producers, so it is left out.
 */
export function storedOrderFindings(trial: FinishedTrial): ClientFinding[] {
  const { ops, tally } = trial;
  const { records } = tally;
  return [...records.overtaken].flatMap(([value, later]): ClientFinding[] => {
    const producer = tally.producerNames[records.producer[value] as number];
    if (!trial.facts.producers.some(({ name }) => name === producer)) return [];
    const [text, laterText] = [ops.values.textOf(value), ops.values.textOf(later)];
    const offsets = `offsets ${records.offset[value]} and ${records.offset[later]}`;
    const observed = `producer ${producer} sent "${text}" to ${ops.keys[ops.values.keys[value] as number]} before "${laterText}", but they are at ${offsets}`;
    const ended = records.endedAt[value] as number;
    const at = Math.max(ended, records.endedAt[later] as number);
    const finding = {
      ...findingOf("OrderPerKey", value, observed, trial),
      at,
      others: [laterText],
    };
    if (records.isAcknowledged(value)) return [{ value, finding }];
    const because = `${producer} gave up on "${text}" or died at ${formatTime(ended)}, and the broker stored it all the same`;
    return [{ value, finding, cause: { waiver: "abandoned-send", because } }];
  });
}

/** Returns a finding for each record that was read after a later one of its key. */
export function keyOrderFindings(trial: FinishedTrial): ClientFinding[] {
  const { ops, tally } = trial;
  const keyOf = (value: number): string => ops.keys[ops.values.keys[value] as number] as string;
  return tally.keyOrder.inversions.map(({ reader, value, later, at }) => {
    const [text, laterText] = [ops.values.textOf(value), ops.values.textOf(later)];
    const key = `key "${ops.recordKeys[value]}"`;
    const observed = `${reader} read "${text}" from ${keyOf(value)} after "${laterText}" from ${keyOf(later)}, a later record with the ${key}`;
    const topic = topicOfKey(keyOf(value));
    const hint = trial.scenario.admin.some((action) => action["add-partitions"] === topic)
      ? `; the scenario adds partitions to ${topic}`
      : "";
    const sent = (one: number): string =>
      `${keyOf(one)} at ${formatTime(tally.records.sentAt[one] as number)}`;
    return {
      value,
      finding: { ...findingOf("OrderPerKey", value, observed, trial), at, others: [laterText] },
      cause: {
        waiver: "key-moved",
        because: `the ${key} was sent to ${sent(value)} and to ${sent(later)}${hint}`,
      },
    };
  });
}

export function findingOf(
  check: Guarantee,
  value: number,
  observed: string,
  trial: FinishedTrial,
): Finding {
  const description = INVARIANTS[check]?.description ?? "";
  return { check, detail: "in-history", description, observed, ...placeOfRecord(value, trial) };
}
