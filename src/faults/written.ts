/**
 * Prints faults in the notation of scenario files, which `schema.ts` parses.
 *
 * It does not import the schema library, so reports can print faults without bundling it.
 */
import { formatDuration, MILLISECOND, type Micros, SECOND } from "../sim/index.ts";
import { EVER, type FaultBase, type Field } from "./kinds/kind.ts";
import { type Fault, KINDS } from "./plan.ts";
import { IN_SYNC } from "./waits.ts";

type WrittenValue<Value> = Value extends number ? string | number : NonNullable<Value>;

/** The fields of one kind, under the names that files use. */
type WrittenFields<F> = {
  readonly [Name in Exclude<keyof F, keyof FaultBase | "kind"> as Name extends "perMille"
    ? "rate"
    : Name]?: WrittenValue<F[Name]>;
};

/** The fields of a written fault that say when it starts and how long it lasts. */
interface WrittenTiming {
  /** When it starts, such as `"2s"`, counted from the start of the load. */
  readonly at?: string;
  /** How long it lasts. A `kill`, `stop` or `power-off` can last for `"ever"`. */
  readonly for?: string;
  /** A trigger or a state to wait for, such as `"isr(orders-0) shrinks"` or `"in sync"`. */
  readonly when?: string;
  /** The delay between the trigger and the fault. */
  readonly after?: string;
  /** How many occurrences of the trigger inject the fault. */
  readonly repeat?: number;
  /** How long it waits for the partitions to be in sync. */
  readonly patience?: string;
}

/** A fault in the notation of scenario files, such as `{ kill: "leader(orders-0)", at: "2s", for: "1s" }`. */
export type WrittenFault = {
  [F in Fault as F["kind"]]: { readonly [Kind in F["kind"]]: string } & WrittenTiming &
    WrittenFields<F>;
}[Fault["kind"]];

/** The fault in the notation of scenario files, without the fields that have their default. */
export function toWritten(fault: Fault): { [key: string]: string | number } {
  const written: { [key: string]: string | number } = {
    [fault.kind]: fault.target,
    at: formatDuration(fault.at),
  };
  if (fault.when !== undefined) {
    const { moment, after, repeat, patience } = fault.when;
    if (fault.at === 0 && moment !== IN_SYNC) delete written["at"];
    written["when"] = moment;
    if (after > 0) written["after"] = formatDuration(after);
    if (repeat > 1) written["repeat"] = repeat;
    if (patience !== undefined) written["patience"] = formatDuration(patience);
  }
  const { duration, fields } = KINDS[fault.kind];
  const byDefault = duration.rule === "default" ? duration.duration : null;
  if (duration.rule !== "instant" && fault.duration !== null && fault.duration !== byDefault) {
    written["for"] = formatDuration(fault.duration);
  }
  if (fault.isPermanent) written["for"] = EVER;
  const values = fault as unknown as { readonly [name: string]: string | number | null };
  for (const field of fields) {
    const value = values[field.name] ?? null;
    if (value === null || value === field.fallback) continue;
    written[field.written] = typeof value === "number" ? writeNumber(field, value) : value;
  }
  return written;
}

/** A number in the unit of its field. */
export function writeNumber(field: Field, value: number): string | number {
  switch (field.type) {
    case "duration":
      return formatDuration(value);
    case "shift":
      return value < 0 ? `-${formatDuration(-value)}` : `+${formatDuration(value)}`;
    case "rate":
      return `${value / 10}%`;
    default:
      return value;
  }
}

/** Rounds a duration for display: `3.6s` instead of `3666666us`. */
export function roughDuration(duration: Micros): string {
  const coarse = duration >= SECOND ? SECOND / 10 : MILLISECOND;
  return formatDuration(Math.floor(duration / coarse) * coarse);
}

/** One line of YAML: `{ kill: leader(orders-0), at: 10s, for: 5s }`. */
export function formatFault(fault: Fault): string {
  const parts: string[] = [];
  for (const [key, value] of Object.entries(toWritten(fault))) {
    const plain = typeof value === "number" || isPlainScalar(value);
    parts.push(`${key}: ${plain ? value : JSON.stringify(value)}`);
  }
  return `{ ${parts.join(", ")} }`;
}

/** True if YAML parses the text as itself when it is unquoted within `{ }`. */
function isPlainScalar(text: string): boolean {
  if (!/^[+-]?[A-Za-z0-9][A-Za-z0-9._()%-]*( [A-Za-z0-9._()%-]+)*$/.test(text)) return false;
  return !/^([+-]?[\d.]+(e[+-]?\d+)?|0[xo].*|[+-]?\.?(inf|nan)|true|false|null|yes|no|on|off)$/i.test(
    text,
  );
}
