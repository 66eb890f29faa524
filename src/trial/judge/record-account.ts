/**
 * The account of a trial's damaged records: one row for each record and harm, with its cause. `Tally` says who
 * sent and read each record and where it is at the end. This adds the waiver or violation that reached it.
 */
import type { PublicFinding } from "../../checks/finding.ts";
import type { DamagedRecord, Outside, Waivers } from "../../checks/waivers/waivers.ts";
import type { HistoryTable } from "../../observe/history/table.ts";
import type { Micros } from "../../sim/index.ts";
import { shortValue } from "../../util/long-values.ts";
import { type RecordOutcomes, State } from "../outcome/records/records.ts";
import {
  partitionOfKey,
  type TopicIncarnations,
  topicOfKey,
} from "../outcome/records/topic-incarnations.ts";
import { isLoss } from "./losses.ts";

export interface AccountSources {
  readonly ops: HistoryTable;
  readonly tally: { readonly records: RecordOutcomes };
  readonly incarnations: TopicIncarnations | null;
  readonly end: Micros;
}

export interface Damage extends DamagedRecord {
  /** The record's value ID in the history. */
  readonly value: number;
  /** The partition's name in the history. */
  readonly key: string;
  /** The waiver that covers it, the violation that it is part of, or null if neither has been seen. */
  cause: Outside | PublicFinding | null;
}

/** Where a record is or was, as findings and waivers name it. */
export function placeOfRecord(value: number, trial: AccountSources): DamagedRecord["place"] {
  const { ops, tally, incarnations, end } = trial;
  const key = keyOf(value, trial);
  const offset = tally.records.offset[value] as number;
  const life = incarnations?.incarnationOf(key) ?? null;
  return {
    at: end,
    topic: topicOfKey(key),
    partition: partitionOfKey(key),
    ...(offset < 0 ? {} : { offset }),
    record: ops.values.textOf(value),
    ...(life === null ? {} : { life }),
  };
}

export function keyOf(value: number, { ops }: Pick<AccountSources, "ops">): string {
  return ops.keys[ops.values.keys[value] as number] as string;
}

export class RecordAccount {
  readonly #trial: AccountSources;
  readonly #waivers: Waivers | null;
  readonly #violations: readonly PublicFinding[];
  /** Filled in on demand, because most trials of a campaign never show them. */
  readonly #rows: { [Harm in Damage["harm"]]?: readonly Damage[] } = {};
  /** By partition and text, the first value that has them. */
  #values: Map<string, number> | undefined;

  constructor(
    trial: AccountSources,
    waivers: Waivers | null,
    violations: readonly PublicFinding[],
  ) {
    this.#trial = trial;
    this.#waivers = waivers;
    this.#violations = violations;
  }

  /** The records that came to one kind of harm. Only an acknowledged record can be lost. */
  rows(harm: Damage["harm"]): readonly Damage[] {
    return (this.#rows[harm] ??= this.#valuesOf(harm).map((value) => this.#rowOf(value, harm)));
  }

  /** Returns what became of a record, or undefined if the history does not have it. */
  stateOf(topic: string, partition: number, text: string): number | undefined {
    const { ops, tally } = this.#trial;
    const idOf = (one: number): string => {
      const key = keyOf(one, this.#trial);
      return `${topicOfKey(key)} ${partitionOfKey(key)} ${shortValue(ops.values.textOf(one) ?? "")}`;
    };
    this.#values ??= new Map(
      tally.records
        .where(() => true)
        .map((one) => [idOf(one), one] as const)
        .reverse(),
    );
    const value = this.#values.get(`${topic} ${partition} ${shortValue(text)}`);
    return value === undefined ? undefined : tally.records.state[value];
  }

  #valuesOf(harm: Damage["harm"]): number[] {
    const { records } = this.#trial.tally;
    if (harm === "duplicated") return [...records.lastCopies.keys()];
    if (harm === "unreadable") return records.unreadable();
    if (harm === "skipped") return records.where((value) => records.isSkipped(value));
    return records.where(
      (value) => records.state[value] === State.Lost && records.isAcknowledged(value),
    );
  }

  #rowOf(value: number, harm: Damage["harm"]): Damage {
    const { records } = this.#trial.tally;
    const copy = harm === "duplicated" && { offset: records.lastCopies.get(value) as number };
    const damage = { harm, place: { ...placeOfRecord(value, this.#trial), ...copy } };
    const violation = harm === "lost" ? this.#violationOf(damage, value) : undefined;
    // A later loss may reuse the offsets of an earlier one, so a waiver's range does not outweigh a violation.
    const cause = this.#waivers?.causeOf(damage, { byValue: violation !== undefined });
    return { ...damage, value, key: keyOf(value, this.#trial), cause: cause ?? violation ?? null };
  }

  /** The violation in which the record's part of the log went missing. */
  #violationOf({ place }: DamagedRecord, value: number): PublicFinding | undefined {
    return this.#violations.find(
      (one) =>
        isLoss(one) &&
        one.topic === place.topic &&
        one.partition === place.partition &&
        one.at >= (this.#trial.tally.records.sentAt[value] as number) &&
        (one.offset ?? 0) <= (place.offset ?? Infinity),
    );
  }

  /** Attributes the records that were lost under a waiver to a violation instead. */
  overrule(violation: PublicFinding, { waiver }: Outside): void {
    if (!isLoss(violation)) return;
    const partition = `${violation.topic}-${violation.partition}`;
    for (const row of this.rows("lost").filter(({ key }) => key === partition))
      if (row.cause !== null && "waiver" in row.cause && row.cause.waiver === waiver)
        row.cause = violation;
  }
}
