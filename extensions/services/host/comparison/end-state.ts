/** The rows, records, Redis values and outside calls that a run ended with, in comparable form. */
import { getOrCreate } from "../../../../src/util/maps.ts";
import type { Input } from "../../../../src/workloads/input-script.ts";
import { STATE } from "../effects/baseline.ts";
import { type Item, idsIn, isInResponse, isSerial } from "../effects/items.ts";

/** The path of the field that has one value for each row, record or call. */
export const COUNT = "#";
/** The path of the field that joins all the others. */
export const WHOLE = "(all fields)";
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

/** A row, record, call or value. */
export interface Entry extends Pick<Item, "kind" | "place"> {
  readonly owner: string;
  readonly fields: readonly (readonly [path: string, text: string])[];
  /** The URL or the compacted key under which it replaces the earlier entries. */
  readonly address?: string | undefined;
}

function addressOf(item: Item, owner: string, compacted: readonly string[]): string | undefined {
  const { place, position, fields = [] } = item;
  const partsOf = (name: string): string =>
    fields.filter(([path]) => path.split(".")[0] === name).join();
  if (isReplacingCall(place)) {
    // If the path names the input, the query may be only a signature.
    const [path = ""] = partsOf("url").split("?");
    return owner !== SHARED && path.includes(owner) ? path : partsOf("url");
  }
  const isCompacted = position !== undefined && compacted.includes(position.topic);
  return isCompacted ? `${place} ${position.partition} ${partsOf("key")}` : undefined;
}

export const isReplacingCall = (place: string): boolean => /^(PUT|DELETE) /.test(place);

/** The endpoint of each ID that a mock has made up. Such an ID is random, but where it goes is not. */
function issuedIds(items: readonly Item[]): Map<string, string> {
  const issued = new Map<string, string>();
  for (const { kind, place, ids } of items) {
    if (kind !== "call") continue;
    const sent = [...ids].flatMap(([path, id]) => (isInResponse(path) ? [] : id));
    for (const id of ids.values()) if (!sent.includes(id) && !isSerial(id)) issued.set(id, place);
  }
  return issued;
}

/** The table of each row, by its key. */
function tablesByKey(items: readonly Item[]): Map<string | undefined, string> {
  const rows = items.filter(({ kind }) => kind === "row");
  return new Map(rows.map(({ ids, place }) => [ids.get("id") ?? ids.get("_id"), place]));
}

/** A generated key is noise, but whether a record or a call names a stored row is not. */
function referencesIn(
  { kind, ids }: Item,
  tables: ReadonlyMap<string | undefined, string>,
  named: readonly Input[],
): (readonly [string, string])[] {
  if (tables.size === 0 || (kind !== "record" && kind !== "call")) return [];
  return [...ids]
    .filter(([, id]) => !isSerial(id) && !named.some((input) => input.ids.includes(id)))
    .filter(([, id]) => tables.has(id))
    .map(([path, id]) => [`${path.replace(/#\d+$/, "")}.(row)`, `in ${tables.get(id)}`]);
}

/** It does not matter which of the `instances` did the work, so their names count as equal. */
export function entriesOf(
  items: readonly Item[],
  inputs: readonly Input[],
  instances: readonly string[],
  compacted: readonly string[],
): Entry[] {
  const anyInstance = new RegExp(`\\b(${instances.join("|")})\\b`, "g");
  const issued = issuedIds(items);
  const comparable = (text: string): string =>
    idsIn(text)
      .filter((id) => issued.has(id))
      .reduce((rest, id) => rest.replaceAll(id, `[ID from ${issued.get(id)}]`), text)
      .replace(anyInstance, "[instance]");
  const tables = tablesByKey(items);
  const calls = new Set<string>();
  return items.flatMap((item) => {
    const { kind, place, idempotencyKey } = item;
    if (!["row", "record", "call", "value"].includes(kind) || STATE.test(place)) return [];
    if (kind === "call" && idempotencyKey !== undefined) {
      if (calls.has(`${place} ${idempotencyKey}`)) return [];
      calls.add(`${place} ${idempotencyKey}`);
    }
    const named = inputsIn(item, inputs);
    const owner = named.length === 1 ? (named[0]?.ids[0] as string) : SHARED;
    const fields = [...(item.fields ?? []), ...referencesIn(item, tables, named)]
      .filter(([path]) => kind !== "call" || !/^(headers|response)\b/.test(path))
      .concat(item.headers ?? [])
      .map(([path, text]) => [generalized(path), comparable(text)] as const);
    return { kind, place, owner, fields, address: addressOf(item, owner, compacted) };
  });
}

export function endStateOf(entries: readonly Entry[]): EndState {
  const state = new Map<string, Field>();
  for (const { kind, place, owner, fields } of entries) {
    for (const [path, text] of [[COUNT, ""] as const, ...fields]) {
      const name = path === COUNT ? place : `${place}.${path}`;
      const { values } = getOrCreate(state, name, () => ({ kind, place, path, values: new Map() }));
      getOrCreate(values, owner, (): string[] => []).push(text);
    }
  }
  for (const { values } of state.values()) for (const list of values.values()) list.sort();
  return state;
}

/** What each URL and compacted key is left with. A repeat is harmless only if it does not change this. */
export function latestEntries(entries: readonly Entry[]): EndState {
  const replacing = entries.filter(({ address }) => address !== undefined);
  return endStateOf([...new Map(replacing.map((entry) => [entry.address, entry])).values()]);
}

/** Joins the compared fields of each entry into one, which shows values that have swapped rows. */
export function wholeEntries(
  entries: readonly Entry[],
  isCompared: (name: string) => boolean,
): EndState {
  return endStateOf(
    entries.map((entry) => {
      const fields = entry.fields.filter(([path]) => isCompared(`${entry.place}.${path}`));
      const text = fields
        .map((field) => field.join("="))
        .sort()
        .join(" ");
      return { ...entry, fields: [[WHOLE, text]] };
    }),
  );
}
