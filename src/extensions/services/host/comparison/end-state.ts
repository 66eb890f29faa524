/** The rows, records, Redis values and outside calls that a run ended with, in comparable form. */
import { getOrCreate } from "../../../../util/maps.ts";
import type { Input } from "../../../../workloads/input-script.ts";
import { STATE } from "../effects/baseline.ts";
import { type Item, idsIn } from "../effects/items.ts";

/** The path of the field that has one value for each row, record or call. */
export const COUNT = "#";
/** The owner of the items that name no input, or several. */
export const SHARED = "";

export interface Field {
  readonly kind: Item["kind"];
  readonly place: string;
  readonly path: string;
  /** By the first ID of the input that the item names. Each list is sorted. */
  readonly values: Map<string, string[]>;
}

/** By name, such as `table stock.quantity`. The count has the name of its place. */
export type EndState = ReadonlyMap<string, Field>;

export function inputsIn({ text }: Item, inputs: readonly Input[]): Input[] {
  return inputs.filter(({ ids }) => ids.some((id) => text.includes(id)));
}

/** The positions in a list and the keys of a map are one field. */
function generalized(path: string): string {
  const isKey = (part: string): boolean => /^\d+$/.test(part) || idsIn(part).length > 0;
  return path.replace(/[^.]+/g, (part) => (isKey(part) ? "*" : part));
}

/** It does not matter which of the `instances` did the work, so their names count as equal. */
export function endStateOf(
  items: readonly Item[],
  inputs: readonly Input[],
  instances: readonly string[],
): EndState {
  const state = new Map<string, Field>();
  const anyInstance = new RegExp(`\\b(${instances.join("|")})\\b`, "g");
  const calls = new Set<string>();
  for (const item of items) {
    const { kind, place, fields = [], idempotencyKey } = item;
    if (!["row", "record", "call", "value"].includes(kind) || STATE.test(place)) continue;
    if (kind === "call" && idempotencyKey !== undefined) {
      if (calls.has(`${place} ${idempotencyKey}`)) continue;
      calls.add(`${place} ${idempotencyKey}`);
    }
    const named = inputsIn(item, inputs);
    const owner = named.length === 1 ? (named[0]?.ids[0] as string) : SHARED;
    for (const [spelled, text] of [[COUNT, ""] as const, ...fields]) {
      if (kind === "call" && /^(headers|response)\b/.test(spelled)) continue;
      const path = generalized(spelled);
      const name = path === COUNT ? place : `${place}.${path}`;
      const { values } = getOrCreate(state, name, () => ({ kind, place, path, values: new Map() }));
      getOrCreate(values, owner, (): string[] => []).push(text.replace(anyInstance, "[instance]"));
    }
  }
  for (const { values } of state.values()) for (const list of values.values()) list.sort();
  return state;
}
