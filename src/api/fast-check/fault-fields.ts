/** The typical values of each fault's fields. They come from its definition in `faults/kinds`. */

import { kindsLike } from "../../faults/alike.ts";
import type { Field } from "../../faults/kinds/kind.ts";
import { FAULT_KINDS, type FaultKind, isFaultKind, KINDS } from "../../faults/plan.ts";
import { FaultSampler } from "../../faults/sampler.ts";
import { writeNumber } from "../../faults/written.ts";
import { MILLISECOND, type Micros, parseDuration, RandomStream, SECOND } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";

/** A `WrittenFault` whose kind is only known at run time. */
export type FaultFields = { readonly [field: string]: string | number | undefined };

export const TIME_STEP: Micros = 100 * MILLISECOND;
const SAMPLES = 200;

export function kindOf(fault: object): FaultKind {
  return Object.keys(fault).find(isFaultKind) as FaultKind;
}

/** A default duration below one step is part of the kind's meaning, as with fast-restart. */
export function hasFixedDuration(kind: FaultKind): boolean {
  const { duration } = KINDS[kind];
  return (
    duration.rule === "instant" || (duration.rule === "default" && duration.duration < TIME_STEP)
  );
}

const cache = new Map<string, (string | number)[]>();

/** Returns a field's values other than its default, mildest first. */
export function valuesOf(kind: FaultKind, field: Field): readonly (string | number)[] {
  const key = `${kind} ${field.name}`;
  return getOrCreate(cache, key, () => sampleValues(kind, field));
}

function sampleValues(kind: FaultKind, field: Field): (string | number)[] {
  const topics = [{ name: "orders", partitions: 1 }];
  const context = {
    random: new RandomStream("samples", kindsLike([kind], FAULT_KINDS)[0] ?? kind),
    topology: { brokers: [], zookeeper: [], clients: [], topics },
    sessionTimeout: 2 * SECOND,
    zooKeeper: true,
    clients: false,
  };
  const samples = Array.from({ length: SAMPLES }, () => {
    const fault: object = KINDS[kind].sample(new FaultSampler(context, {}));
    return (fault as { readonly [name: string]: string | number | null })[field.name] ?? null;
  });
  return [...new Set(field.words ?? samples)]
    .flatMap((value) => (value === null || value === field.fallback ? [] : [value]))
    .sort((a, b) =>
      typeof a === "number" && typeof b === "number" ? Math.abs(a) - Math.abs(b) : 0,
    )
    .map((value) => (typeof value === "number" ? writeNumber(field, value) : value));
}

/** A fault without a duration never ends. */
export function timeOf(written: unknown): Micros {
  return parseDuration(String(written)) ?? Number.POSITIVE_INFINITY;
}
