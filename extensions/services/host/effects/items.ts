/** Turns requests, records, rows, outgoing calls and output into items of one shape, and finds their IDs. */

import type { EffectRules } from "../../../../src/scenario/applications/effects-schema.ts";
import { isCredentialName } from "../../../../src/scenario/applications/secret-references.ts";
import type { OutsideCall } from "../../../../src/trial/applications/records.ts";
import { orElse } from "../../../../src/util/or-else.ts";
import { checkedCall } from "../checked-traffic.ts";
import type { RequestsSent } from "../neighbors/http-load.ts";
import type { KeyWrite, Row, StoredKey } from "../neighbors/service-host.ts";
import type { HeaderList, HeadersAt } from "../record-headers.ts";
import type { RecordsByTopic } from "../topic-records.ts";
import { parseExactly } from "./exact-json.ts";
import { accumulatedKeys, expiringKeys, placeOfKey, placeOfWrite } from "./key-writes.ts";
import { EffectNames } from "./names.ts";
import type { Printed } from "./printed.ts";

export type ItemKind =
  | "request"
  | "record"
  | "row"
  | "update"
  | "call"
  | "key"
  | "value"
  | "output";

export interface Item {
  readonly kind: ItemKind;
  /** For example, `topic orders`. */
  readonly place: string;
  /** IDs by field path, such as `value.order.id`. */
  readonly ids: ReadonlyMap<string, string>;
  /** Everything in it, in lowercase. */
  readonly text: string;
  /** The path and text of each of its values. */
  readonly fields?: readonly (readonly [string, string])[];
  /** For a record or a call: the path and text of each header that a twin must match. */
  readonly headers?: readonly (readonly [string, string])[];
  /** Virtual time in microseconds. A row has none. */
  readonly at: number | null;
  /** For a request: its final status, or null if there was no response. */
  readonly status?: number | null;
  /** For a record: where it is. */
  readonly position?: {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
  };
  /** For a record: the fields that say what kind it is, such as `value.eventType`, by path. */
  readonly labels?: { readonly [path: string]: string };
  /** The key with which a receiver can recognize a repetition. */
  readonly idempotencyKey?: string | undefined;
}

/** Everything that a trial's applications did. */
export interface Evidence {
  readonly requests: readonly RequestsSent[];
  readonly calls: readonly OutsideCall[];
  readonly records: RecordsByTopic;
  readonly headersAt?: HeadersAt;
  readonly rows: readonly Row[];
  readonly keyWrites: readonly KeyWrite[];
  readonly output: readonly Printed[];
  /** By instance: when it last wrote to a database. */
  readonly lastWrites: ReadonlyMap<string, number>;
  /** The wall time at virtual time 0, in milliseconds. */
  readonly startDate: number;
  /** The IDs that the load has generated. */
  readonly inputIds?: readonly string[];
  readonly names?: EffectNames;
  readonly rules?: Pick<EffectRules, "ids" | "fanOut">;
}

const UUID = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";
/** A value of a scenario's producer, a UUID, or a run of letters and digits up to the next UUID. */
const CANDIDATE = new RegExp(`p\\d+:[\\w-]+:\\d+|${UUID}|(?:(?!${UUID})[0-9a-z]){8,}`, "g");
const TIMESTAMP = /^\d{10,14}$/;
const HEX = /^[0-9a-f-]+$/;
const UUID_AS_BYTES = /^([0-9a-f]{8})([0-9a-f]{4})([0-9a-f]{4})([0-9a-f]{4})([0-9a-f]{12})$/;
const SHORTEST_RANDOM_WORD = 16;
const UNFINISHED = /pending|new|created|init|ing$|progress|started|placed|received|open|^0$/i;
const IDEMPOTENCY = /idempoten|dedup|(paypal|repeatability)-request-id/i;
/** These describe the connection or the framing of the body. */
export const HTTP_TRANSPORT =
  /^(connection|keep-alive|upgrade|http2-settings|transfer-encoding|content-length)$/i;
const LABEL = /(type|kind|status|state|event|event_?name|action|result|outcome)$/i;

/** The parts of a text that are random enough to identify something. */
export function idsIn(text: string): string[] {
  const words = text.toLowerCase().match(CANDIDATE) ?? [];
  return words
    .map((word) => word.replace(UUID_AS_BYTES, "$1-$2-$3-$4-$5"))
    .filter((word) => {
      if (TIMESTAMP.test(word)) return false;
      return (
        HEX.test(word) ||
        (/\d/.test(word) && (word.length >= SHORTEST_RANDOM_WORD || word.includes(":")))
      );
    });
}

/** A small number identifies something only together with what it counts, as in `order 17`. */
export const isSerial = (id: string): boolean => id.includes(" ");

export const isInResponse = (path: string): boolean => /^response\b/.test(path);

/** `order_id`, `orderId`, `orders` and `order-created` all give `order`. */
function entityOf(name: string): string {
  const [word = ""] = name
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .split(/[^a-z]+/);
  return word.replace(/ies$/, "y").replace(/(?<!s)s$/, "");
}

function parsed(value: unknown): unknown {
  if (typeof value !== "string" || !/^\s*[{["]/.test(value)) return value;
  return orElse(() => parseExactly(value), value);
}

/** Yields the path and text of each value, looking inside strings that hold JSON. */
export function* leaves(value: unknown, path: string): Generator<readonly [string, string]> {
  const inner = parsed(value);
  if (inner === null || inner === undefined) return;
  if (inner !== value) yield* leaves(inner, path);
  else if (typeof inner !== "object") yield [path, String(inner)];
  else {
    for (const [name, part] of Object.entries(inner)) {
      yield* leaves(part, path === "" ? name : `${path}.${name}`);
    }
  }
}

/** `owner` names what the item's own `id` field counts. */
function contentOf(
  value: unknown,
  owner: string,
): Pick<Item, "ids" | "text" | "fields" | "idempotencyKey"> {
  const ids = new Map<string, string>();
  const fields = [...leaves(value, "")];
  for (const [path, text] of fields) {
    const found = idsIn(text);
    for (const [i, id] of found.entries()) ids.set(i === 0 ? path : `${path}#${i + 1}`, id);
    const [, entity] = /(?:^|\.)(\w*?)_?id$/i.exec(path) ?? [];
    if (found.length === 0 && entity !== undefined && /^\d+$/.test(text)) {
      const isNested = entity === "" && path.split(".").length > 2;
      if (!isNested) ids.set(path, `${entityOf(entity || owner)} ${text}`);
    }
  }
  const text = fields.map(([, one]) => one.toLowerCase()).join("\n");
  return {
    ids,
    text,
    fields,
    idempotencyKey: fields.find(([path]) => IDEMPOTENCY.test(path))?.[1],
  };
}

function labelsOf(value: unknown): NonNullable<Item["labels"]> {
  const isLabel = ([path, text]: readonly [string, string]): boolean =>
    /^(true|false)$/.test(text) || (LABEL.test(path) && /^[\w.:/ -]{1,60}$/.test(text));
  return Object.fromEntries([...leaves(value, "value")].filter(isLabel));
}

/** A record that is only a number names a row, of the table that its topic names or else of the only one. */
function bareSerial(value: unknown, owner: string, tables: readonly string[]): [string, string][] {
  const [, number] = /^"?(\d{1,7})"?$/.exec(String(value)) ?? [];
  const entity = tables.length === 1 ? tables[0] : tables.find((one) => one === entityOf(owner));
  return number === undefined || entity === undefined ? [] : [["value", `${entity} ${number}`]];
}

/** Replaces the IDs in a URL, so that all calls to one endpoint have the same place. */
export function endpointOf(url: string): string {
  return url.replace(/(?<=\w\/)[^/]*\d[^/]*\d[^/]*(?=\/|$)|(?<=\w\/)\d(?=\/|$)/g, "*");
}

/** The key in a call's headers or body with which its receiver can recognize a repetition. */
export function idempotencyKeyOf({
  headers,
  body,
}: Pick<OutsideCall, "headers" | "body">): string | undefined {
  return contentOf({ headers, body }, "").idempotencyKey;
}

const lastWord = (path: string): string =>
  /([a-z]+)\W*$/i.exec(path.replace(/\?.*/, ""))?.[1] ?? "";

/** A flag that is set, or a status that is final, shows that the row has been processed. */
function finishedColumns(columns: unknown): string[] {
  return [...leaves(columns, "")].flatMap(([path, text]) => {
    const isFinal = /^\w*(status|state)$/i.test(path) && !UNFINISHED.test(text);
    return isFinal || (text === "true" && !path.includes(".")) ? path : [];
  });
}

/** The kinds of serial numbers in these items, such as `order`. */
function entitiesIn(items: readonly Pick<Item, "ids">[], field = ""): Set<string> {
  const ids = items.flatMap(({ ids }) =>
    [...ids].filter(([path, id]) => path.startsWith(field) && isSerial(id)),
  );
  return new Set(ids.map(([, id]) => id.slice(0, id.indexOf(" "))));
}

/**
 * Names what the `id` of a topic's records counts. A topic such as `new-orders` may say so. One such as
 * `events` is taken to carry the only kind of number that responses hand out.
 */
function ownerOfRecords(
  topic: string,
  known: ReadonlySet<string>,
  handedOut: ReadonlySet<string>,
): string {
  const words = topic.split(/[^a-zA-Z]+|(?<=[a-z])(?=[A-Z])/);
  const [only = topic] = handedOut.size === 1 ? handedOut : [];
  return words.find((word) => known.has(entityOf(word))) ?? only;
}

/** A difference is shown with its values, so credentials stay out. An idempotency key may be any text. */
function comparedHeaders(headers: HeaderList): (readonly [string, string])[] {
  return headers
    .filter(([name]) => !isCredentialName(name) && !IDEMPOTENCY.test(name))
    .flatMap(([name, value]) => [...leaves(value, `headers.${name}`)]);
}

/** HTTP clients number their retries in headers, so a twin must match those of the first attempt. */
function itemsOfCalls(calls: readonly OutsideCall[], names: EffectNames): Item[] {
  const failed = new Map<string, OutsideCall>();
  return calls.flatMap((call) => {
    const request = `${call.method} ${call.url} ${call.body}`;
    const first = failed.get(request) ?? call;
    if (call.status >= 400) failed.set(request, first);
    else failed.delete(request);
    if (call.status >= 400 || call.method === "GET") return [];
    const sent = Object.entries(checkedCall(first, names.secrets).headers);
    const headers = comparedHeaders(sent.filter(([name]) => !HTTP_TRANSPORT.test(name)));
    return { ...itemOfCall(call, names), headers };
  });
}

function itemOfCall(call: OutsideCall, names: EffectNames): Item {
  const { secrets } = names;
  const { method, url: spelled, headers, body, answer: response, at } = checkedCall(call, secrets);
  const withoutQuery = (url: string): string => url.replace(/\?.*/, "");
  const address = { prefix: `${method} `, generalize: endpointOf };
  const place = names.of(withoutQuery(secrets.traffic.restore(call.url)), address);
  // The IDs in a URL are numbered, so a value that its place only refers to must not count as one.
  const url = place === `${method} ${endpointOf(withoutQuery(spelled))}` ? spelled : call.url;
  const content = contentOf({ url, headers, body, response }, lastWord(spelled));
  return { kind: "call", place, at, ...content };
}

/** What Redis holds at the end. An item has no fields if its value cannot be compared. */
export function itemsOfKeys(
  keys: readonly StoredKey[],
  writes: readonly KeyWrite[],
  names: EffectNames,
): Item[] {
  // A stale copy is repaired when it expires, but a total is no copy.
  const totals = accumulatedKeys(writes, names);
  const stored = new Set(keys.map(({ key }) => key));
  const expired = [...expiringKeys(writes, names)]
    .filter((key) => !stored.has(key))
    .map((key) => ({ key, expires: true, value: null }));
  return [...keys, ...expired].map(({ key, expires, value }) => ({
    kind: "value",
    place: placeOfKey(key, names),
    at: null,
    ids: new Map(),
    text: key.toLowerCase(),
    ...(value !== null &&
      (!expires || totals.has(key)) && { fields: [...leaves({ value, key }, "")] }),
  }));
}

/** Rules store the paths of IDs and the labels of records. */
function withNamedFields(item: Item, names: EffectNames): Item {
  const ids = new Map([...item.ids].map(([path, id]) => [names.of(path), id]));
  const labels = Object.entries(item.labels ?? {}).map((pair) => pair.map((one) => names.of(one)));
  return { ...item, ids, ...(item.labels && { labels: Object.fromEntries(labels) }) };
}

/** Rules that earlier releases learned name the IDs in a record's undecoded text. */
function rawIds(record: object, topic: string, { rules }: Evidence): [string, string][] {
  const named = [rules?.ids, rules?.fanOut].flatMap((paths) => paths?.[`topic ${topic}`] ?? []);
  return [...contentOf(record, topic).ids].filter(([path]) => named.includes(path));
}

/** In a binary format without a registered schema, the bytes around an ID may look like a part of it. */
function embeddedIds(text: string, { inputIds = [] }: Evidence): [string, string][] {
  const [id, other] = inputIds.filter((known) => text.includes(known));
  return id === undefined || other !== undefined ? [] : [["bytes", id]];
}

export function itemsOf(evidence: Evidence): Item[] {
  const { requests, calls, records, rows, keyWrites, output, startDate } = evidence;
  const { names = new EffectNames() } = evidence;
  const items: Item[] = [];
  for (const { place, exchanges } of requests) {
    for (const { path, headers, body, answer, status, at } of exchanges) {
      const response = names.secrets.forChecks(answer);
      const content = contentOf({ path, headers, body, response }, lastWord(path));
      items.push({ kind: "request", place, at, status, ...content });
    }
  }
  const tables = [...new Set(rows.map(({ table }) => entityOf(table.replace(/.*\./, ""))))];
  const known = new Set([...entitiesIn(items), ...tables]);
  // Without a table, the number may come from a counter in memory, which a restart resets.
  const handedOut = new Set(
    [...entitiesIn(items, "response")].filter((one) => tables.includes(one)),
  );
  for (const [topic, list] of records) {
    const owner = ownerOfRecords(topic, known, handedOut);
    for (const { partition, offset, timestamp, decoded, ...raw } of list) {
      const { key, value } = { ...raw, ...decoded };
      const at = Math.max(0, timestamp - startDate) * 1000;
      const position = { topic, partition, offset };
      const content = contentOf({ key, value }, owner);
      const ids = new Map([
        ...(decoded ? rawIds(raw, topic, evidence) : []),
        ...content.ids,
        ...(typeof parsed(value) === "string" ? embeddedIds(content.text, evidence) : []),
        ...bareSerial(value, owner, tables),
      ]);
      const labels = labelsOf(value);
      items.push({
        kind: "record",
        place: `topic ${topic}`,
        at,
        position,
        ...content,
        ids,
        labels,
        headers: comparedHeaders(evidence.headersAt?.(position) ?? []),
      });
    }
  }
  for (const { table, columns } of rows) {
    const content = contentOf(columns, table.replace(/.*\./, ""));
    items.push({ kind: "row", place: `table ${table}`, at: null, ...content });
    for (const column of finishedColumns(columns)) {
      const place = `column ${table}.${column}`;
      items.push({ kind: "update", place, at: null, ids: new Map(), text: content.text });
    }
  }
  for (const item of itemsOfCalls(calls, names)) items.push(item);
  for (const write of keyWrites) {
    const place = placeOfWrite(write, names);
    // Its IDs are found in its text, because the order of a command's arguments may vary.
    const text = write.command.join("\n").toLowerCase();
    if (place !== null) items.push({ kind: "key", place, at: write.at, ids: new Map(), text });
  }
  for (const { application, text, at } of output) {
    const place = `output of ${application}`;
    items.push({ kind: "output", place, at, ids: new Map(), text: text.toLowerCase() });
  }
  return items.map((item) => withNamedFields(item, names));
}
