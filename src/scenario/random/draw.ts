/**
 * Resolves the scenario values that the seed decides: `{ pick: [...] }` and `{ between: [low, high]
 * }`.
 *
 * Each value has its own random stream, named after its path, so adding a choice in one place
 * shifts no other. Values picked `with` the same name take the same position in their lists. These
 * streams are separate from those used while the trial runs.
 */
import { NO_LIMIT } from "../../model/kafka/config.ts";
import { RandomStream, type RandomStreams } from "../../sim/index.ts";
import { isFields } from "../fields.ts";

/** Kafka's "no limit", 2^63 - 1, as the nearest JavaScript number. */
const LONGEST = (NO_LIMIT + 1) * 1024;

/** A value that the seed chose for one field of a scenario. */
export interface Drawn {
  /** Path of the value in the scenario, such as `cluster.brokers`. */
  readonly path: string;
  readonly value: unknown;
}

interface Pick {
  readonly pick: readonly unknown[];
  /** Picks with the same name are correlated. */
  readonly with?: string;
}

/** Whether a value is `{ pick: [...] }` with a nonempty list and an optional `with`. */
export function isPick(value: unknown): value is Pick {
  if (!isFields(value) || !Array.isArray(value["pick"]) || value["pick"].length === 0) return false;
  const others = Object.keys(value).filter((key) => key !== "pick");
  return (
    others.every((key) => key === "with") && ["string", "undefined"].includes(typeof value["with"])
  );
}

/** The `{ between: [low, high] }` form: integers, both ends included. */
export function isBetween(
  value: unknown,
): value is { readonly between: readonly [number, number] } {
  if (!isFields(value) || Object.keys(value).length !== 1) return false;
  const range = value["between"];
  return (
    Array.isArray(range) &&
    range.length === 2 &&
    range.every((end) => Number.isSafeInteger(end)) &&
    (range[0] as number) <= (range[1] as number)
  );
}

/** Correlated picks each get their own copy of the same stream. */
function streamOf({ with: word }: Pick, path: string, streams: RandomStreams): RandomStream {
  if (word === undefined) return streams.stream(`configure/${path}`);
  return new RandomStream(`configure/with/${word}`, streams.seed);
}

/** Returns a copy of `value` with every random choice resolved, and appends the choices to `drawn`. */
export function drawValues(
  value: unknown,
  streams: RandomStreams,
  drawn: Drawn[],
  path = "",
): unknown {
  if (isPick(value)) {
    const choice = streamOf(value, path, streams).pick(value.pick);
    drawn.push({ path, value: choice });
    return drawValues(choice, streams, drawn, path);
  }
  if (isBetween(value)) {
    const [low, high] = value.between;
    const choice = streams.stream(`configure/${path}`).between(low, high);
    drawn.push({ path, value: choice });
    return choice;
  }
  if (Array.isArray(value)) {
    return value.map((item, i) => drawValues(item, streams, drawn, `${path}[${i}]`));
  }
  if (isFields(value)) {
    const copy: { [key: string]: unknown } = {};
    for (const [key, part] of Object.entries(value)) {
      copy[key] = drawValues(part, streams, drawn, path === "" ? key : `${path}.${key}`);
    }
    return copy;
  }
  return value === LONGEST ? NO_LIMIT : value;
}
