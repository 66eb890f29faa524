/**
 * The fields that a kind of fault can have: their notation, bounds, defaults and types. A fault's
 * TypeScript type is derived from its fields.
 */
import type { Micros } from "../../sim/index.ts";

export type FieldType =
  /** `500ms`, `10s`. */
  | "duration"
  /** `+5s`, `-200ms`. */
  | "shift"
  /** `20%`, stored in thousandths. */
  | "rate"
  | "integer"
  | "target"
  | "text"
  | "word";

export interface FieldOf<V extends string | number | null> {
  readonly type: FieldType;
  /** The field's name in scenario files, if it differs from its name in `Fault`. */
  readonly written?: string;
  /** The default value. Without one, the field is required. */
  readonly fallback?: V;
  /** Set if plans leave the field out while it has its default, and generators never choose it. */
  readonly isRare?: true;
  /** Inclusive bounds, in the stored unit. */
  readonly least?: number;
  readonly most?: number;
  /** Set if an `integer` is in bytes per second, and so can be written with a unit. */
  readonly isByteRate?: true;
  /** The allowed values of a `word`. */
  readonly words?: readonly string[];
  /** One sentence for editors and messages. */
  readonly description: string;
}

/** Fields by their names in `Fault`. */
export interface Fields {
  readonly [name: string]: FieldOf<string | number | null>;
}

/** The values of the fields, as a plan stores them. */
export type ValuesOf<F> = {
  readonly [N in keyof F as F[N] extends Rare ? never : N]: ValueOf<F[N]>;
} & { readonly [N in keyof F as F[N] extends Rare ? N : never]?: ValueOf<F[N]> };

type Rare = { readonly isRare: true };
type ValueOf<Field> = Field extends FieldOf<infer V> ? V : never;

export type Direction = "both" | "in" | "out";

const MOST_TIME = 1_000_000_000_000_000;

interface Bounds {
  readonly least: number;
  readonly most: number;
  readonly fallback?: number;
}

export function duration(description: string, least: Micros, fallback?: Micros): FieldOf<Micros> {
  const field = { type: "duration", least, most: MOST_TIME, description } as const;
  return fallback === undefined ? field : { ...field, fallback };
}

export function integer(description: string, bounds: Bounds): FieldOf<number> {
  return { type: "integer", ...bounds, description };
}

export function byteRate(description: string, bounds: Bounds): FieldOf<number> {
  return { ...integer(description, bounds), isByteRate: true };
}

/** A field with a fixed set of values. The first is the default. */
export function word<const W extends string>(
  words: readonly [W, ...W[]],
  description: string,
): FieldOf<W> {
  return { type: "word", words, fallback: words[0], description };
}

/** An optional string, null by default. */
export function text(description: string): FieldOf<string | null> {
  return { type: "text", fallback: null, description };
}

export function rate(most: number, fallback?: number): FieldOf<number> {
  const description = "The percentage of messages affected";
  const field = { type: "rate", written: "rate", least: 1, most, description } as const;
  return fallback === undefined ? field : { ...field, fallback };
}

export const SHIFT: FieldOf<Micros> = {
  type: "shift",
  least: -MOST_TIME,
  most: MOST_TIME,
  description: "How far the wall clock moves; a negative value sets it back",
};

export const PEERS: FieldOf<string | null> = {
  type: "target",
  fallback: null,
  description: "The other side; by default every other node",
};

export const DIRECTION: FieldOf<Direction> = word(
  ["both", "in", "out"],
  "Which messages are affected, as seen from the target",
);
