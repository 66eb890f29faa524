/**
 * Implements `--set`, which overrides one value in a scenario by its path or by a bare Kafka
 * setting name.
 */

import { suggestion } from "../util/nearest.ts";
import { sum } from "../util/numbers.ts";
import { expandClients } from "./clients/clients-schema.ts";
import { brokerIds, type NumberedBrokers } from "./cluster/broker-ids.ts";
import { isBetween, isPick } from "./random/draw.ts";
import { ScenarioError } from "./scenario-error.ts";
import { knownKeys } from "./schema/known-keys.ts";
import { DELETE_THE_LINE, REMOVED_FIELDS } from "./schema/removed-fields.ts";
import { DEFAULT_BROKERS } from "./schema/scenario-schema.ts";
import { fitBrokers, isListOfFiles } from "./settings/file-brokers.ts";
import { FOLLOWED, type Meaning, meaningOf } from "./settings/names/spelling.ts";
import { placeOf } from "./settings/places.ts";
import { readSettings, type SettingNote } from "./settings/read-settings.ts";

/**
 * Replaces one value in a scenario, like `--set key=value`. The key is a path such as
 * `topics[0].partitions`, or a bare Kafka setting name. The value is parsed like a YAML scalar.
 *
 * @example
 * ```ts
 * const override: Override = { key: "min.insync.replicas", value: "1" };
 * ```
 */
export interface Override {
  readonly key: string;
  readonly value: string;
  /** The settings file that the override came from (`--config`), for error messages. */
  readonly from?: string | undefined;
  /** Its line in that file. `name` is its spelling there. */
  readonly line?: number | undefined;
  readonly name?: string | undefined;
  /** A value that a file implies, such as a client library's default. It yields to explicit values. */
  readonly isDefault?: boolean | undefined;
  /**
   * True if it follows from where a cluster's logs are, which does not show their leaders. It yields to the
   * user's scenario.
   */
  readonly isOfLogs?: true | undefined;
  /** The values of `--config` that it was read from, which may be folders. */
  readonly config?: readonly string[] | undefined;
}

/** The `name` of an override whose value is only the usual one, because no file has any. */
export const ASSUMED = "assumed";

/** One step in a path: a field, or a list element by index, by `name`, or all of them. */
type Step = string | number | typeof EACH | { readonly named: string };
const EACH = Symbol("each");

/**
 * Returns a copy of `value` with the overrides applied. Values are parsed as YAML scalars. A
 * settings file's entries for topics or clients that the scenario lacks are skipped and added to
 * `notes`. With `keepsNames`, the brokers do not get the IDs that the files have.
 */
export function applyOverrides(
  value: unknown,
  overrides: readonly Override[],
  notes: SettingNote[] = [],
  keepsNames = false,
): unknown {
  if (overrides.length === 0) return value;
  const root = copied(value) as { [key: string]: unknown };
  for (const override of overrides.filter((one) => !isOfOneBroker(one) && !isListOfFiles(one))) {
    const { path, value: meant } = settled(override);
    const missing = override.from === undefined ? null : missingPart(root, path);
    if (missing === null) setAt(root, path, meant, override);
    else if (override.isDefault !== true) {
      const name = override.name ?? String(path.at(-1));
      notes.push({ name, key: null, why: `the scenario has no ${missing}` });
    }
  }
  addBrokersForControllers(root, overrides);
  const counted = overrideAt(["cluster", "brokers"], overrides);
  fitBrokers(root, overrides, { keepsNames, counted, notes });
  fitSizes(root, overrides);
  for (const override of overrides.filter(isOfOneBroker)) setOnBroker(root, override);
  return root;
}

/** True for a value in one broker's own settings file. Those brokers count from 1. */
function isOfOneBroker({ key, from }: Override): boolean {
  return from !== undefined && key.startsWith("cluster.brokerConfig.");
}

function setOnBroker(root: { [key: string]: unknown }, override: Override): void {
  const { path, value } = settled(override);
  const cluster = (root["cluster"] ?? {}) as Partial<NumberedBrokers>;
  const { brokers = cluster.brokerIds?.length ?? DEFAULT_BROKERS } = cluster;
  const number = Number(path[2]);
  const id = brokerIds({ ...cluster, brokers: number }).at(-1);
  if (number <= brokers) setAt(root, path.with(2, `${id}`), value, override);
}

/** A topic with another number of partitions than a settings file has sizes for keeps their total. */
function fitSizes(root: { [key: string]: unknown }, overrides: readonly Override[]): void {
  for (const [i, topic] of (Array.isArray(root["topics"]) ? root["topics"] : []).entries()) {
    if (!Array.isArray(topic?.size)) continue;
    const partitions = topic.partitions ?? topic.replicas?.length ?? topic.size.length;
    if (partitions === topic.size.length) continue;
    if (overrideAt(["topics", i, "size"], overrides, topic.name)?.from !== undefined)
      topic.size = sum(topic.size);
  }
}

/**
 * Raises the broker count to fit a settings file's combined controllers. Five combined voters imply
 * at least five brokers.
 */
function addBrokersForControllers(
  root: { [key: string]: unknown },
  overrides: readonly Override[],
) {
  if (!overrides.some(({ key, from }) => key === "cluster.combined" && from !== undefined)) return;
  if (overrideAt(["cluster", "brokers"], overrides) !== null) return;
  const cluster = root["cluster"] as { [field: string]: unknown };
  const { brokers = DEFAULT_BROKERS, controllers, combined } = cluster;
  if (combined === true && Number(controllers) > Number(brokers)) cluster["brokers"] = controllers;
}

/**
 * Returns the override that set the value at `path`, so that an error can blame it instead of the
 * file. `name` is the name of the list element that `path` leads through, such as a topic's.
 */
export function overrideAt(
  path: readonly PropertyKey[],
  overrides: readonly Override[],
  name?: unknown,
): Override | null {
  const leadsTo = (override: Override) => {
    const own = settled(override).path;
    const isSame = (step: Step, i: number) => {
      if (typeof step !== "object" && step !== EACH) return step === path[i];
      const isOther = step !== EACH && name !== undefined && step.named !== String(name);
      return typeof path[i] === "number" && !isOther;
    };
    return own.length <= path.length && own.every(isSame);
  };
  return overrides.findLast(leadsTo) ?? null;
}

/** True if two lists have the same overrides, and those that may set the same value are in the same order. */
export function areEquivalent(some: readonly Override[], others: readonly Override[]): boolean {
  const rest = [...others];
  for (const override of some) {
    const index = rest.findIndex(
      ({ key, value }) => key === override.key && value === override.value,
    );
    if (index < 0 || rest.slice(0, index).some((other) => mayOverlap(override, other)))
      return false;
    rest.splice(index, 1);
  }
  return rest.length === 0;
}

/** True if one path may be the other, or lead to it. An index and a name may mean the same element. */
function mayOverlap(one: Override, another: Override): boolean {
  const { path } = settled(another);
  return settled(one).path.every((step, i) => {
    const other = path[i];
    if (other === undefined || typeof step !== typeof other) return true;
    return typeof step === "object" && typeof other === "object"
      ? step.named === other.named
      : step === other;
  });
}

/** Resolves an override to its full path, Kafka's name for the setting, and a typed value. */
export function settled({ key, value, from }: Override): {
  readonly path: readonly Step[];
  value: unknown;
} {
  // A settings file refers to topics by name, and a name may be a number.
  const [, topic] = (from !== undefined && /^topics\[(\d+)\]/.exec(key)) || [];
  const steps = tokens(isOfNemesis({ key, value }) ? "nemesis.clients" : expand(key));
  const path = topic === undefined ? steps : steps.with(1, { named: topic });
  // Kafka parses these values. As a number, 3.0 would lose its last digit.
  if (path.at(-2) === "properties" || path[1] === "brokerProperties") return { path, value };
  const namesExtras = key === "extras" && typeof scalar(value) !== "boolean";
  if (path.at(-1) === "kinds" || path.at(-1) === "racks" || namesExtras) {
    return { path, value: itemsOf(value) };
  }
  if (key === "failOn") return { path, value: itemsOf(value).filter((item) => item !== "") };
  if (path.at(-1) === "brokerIds") return { path, value: itemsOf(value).map(scalar) };
  if (path[0] === "topics" && path.at(-1) === "size" && /^\[|,/.test(value))
    return { path, value: itemsOf(value).map(scalar) };
  if (path.at(-1) === "replicas" && /^\[\[\d+(,\d+|\],\[\d+)*\]\]$/.test(value)) {
    return { path, value: JSON.parse(value) };
  }
  const place = placeOf(path.slice(0, -1).map((step) => (isName(step) ? step : 0)));
  const read = place === null ? {} : readSettings({ [String(path.at(-1))]: value }, place).config;
  const [known] = Object.entries(read);
  if (known === undefined) return { path, value: scalar(value) };
  return { path: [...path.slice(0, -1), known[0]], value: known[1] };
}

/** Reads a list with commas, which may have the brackets and quotes that it would have in a scenario file. */
function itemsOf(list: string): string[] {
  const items = list.trim().replace(/^\[(.*)\]$/, "$1");
  return items.split(",").map((item) => item.trim().replace(/^(["'])(.*)\1$/, "$2"));
}

/** A bare `clients` with one of these values means `nemesis.clients`, and otherwise a client library. */
export function isOfNemesis({ key, value }: Override): boolean {
  return key === "clients" && ["true", "false", "only"].includes(value);
}

function isName(step: Step): step is string {
  return typeof step === "string";
}

/**
 * Names the part of the path that the scenario lacks, such as `consumers` or `topic orders`, or
 * returns null.
 */
export function missingPart(root: { readonly [key: string]: unknown }, path: readonly Step[]) {
  const [top, element] = path;
  if (top === "rollout" && !(top in root)) return top;
  const list = root[String(top)] ?? [];
  if (!Array.isArray(list)) return null;
  if (element === EACH) return list.length === 0 ? String(top) : null;
  if (typeof element === "number" && element >= list.length) return `${String(top)}[${element}]`;
  if (top !== "topics" || typeof element !== "object") return null;
  return list.some((one) => nameOf(one) === element.named) ? null : `topic ${element.named}`;
}

function nameOf(element: unknown): unknown {
  return (element as { readonly name?: unknown } | null)?.name;
}

function copied(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(copied);
  if (typeof value === "object" && value !== null) {
    const copy: { [key: string]: unknown } = {};
    for (const [key, part] of Object.entries(value)) copy[key] = copied(part);
    return copy;
  }
  return value;
}

function scalar(text: string): unknown {
  if (text === "true" || text === "false") return text === "true";
  if (/^-?\d+(\.\d+)?$/.test(text)) return Number(text);
  return text;
}

/** The sections in which a bare field such as `brokers` or `replicationFactor` is looked up. */
const HOLDERS = ["cluster", "topics[*]", "producers[*]", "consumers[*]", "nemesis"];

/** The sections in which a bare Kafka setting is looked up, in order of precedence. */
const PLACES = [
  ["topic", "topics[*].config"],
  ["broker", "cluster.config"],
  ["producer", "producers[*].config"],
  ["consumer", "consumers[*].config"],
] as const;

function expand(key: string): string {
  const top = knownKeys([]);
  const head = key.split(/[.[]/)[0] as string;
  if (top.includes(head)) return key;
  // This is how Kafka's documentation and tools write it.
  if (/^replication[.-]factor$/.test(key)) return expand("replicationFactor");
  const exact = PLACES.find(([place]) => FOLLOWED[place].includes(key));
  const spelt = exact ?? PLACES.find(([place]) => isFollowed(meaningOf(key, place)));
  if (spelt !== undefined) return `${spelt[1]}.${key}`;
  const holders = HOLDERS.filter((path) => knownKeys(fieldsOf(path)).includes(key));
  const [holder] = holders;
  if (holder !== undefined && holders.length === 1) return `${holder}.${key}`;
  if (PLACES.some(([place]) => meaningOf(key, place) !== null)) {
    const hint = meaningOf(key, "broker")
      ? ""
      : `. A real library takes it as clients.producer.${key} or clients.consumer.${key}`;
    throw new ScenarioError("--set", null, key, `this setting is not simulated${hint}`);
  }
  const fields = HOLDERS.flatMap((path) => knownKeys(fieldsOf(path)));
  const all = [...top, ...fields, ...PLACES.flatMap(([place]) => FOLLOWED[place])];
  const meant =
    holder === undefined
      ? suggestion(key, all)
      : ` Did you mean ${holders.map((path) => `"${path}.${key}"`).join(" or ")}?`;
  const message = REMOVED_FIELDS.includes(key) ? DELETE_THE_LINE : `unknown key.${meant}`;
  throw new ScenarioError("--set", null, key, message);
}

/** Converts a path such as `topics[*]` to a schema path, using index 0 for any element. */
function fieldsOf(path: string): readonly (string | number)[] {
  return tokens(path).map((step) => (isName(step) ? step : 0));
}

function isFollowed(meaning: Meaning): boolean {
  return meaning !== null && "alias" in meaning;
}

/** The maps whose keys contain dots. */
const MAPS = [
  /config|properties|zookeeperConfig|brokerConfig\.\d+|clients\.(?:producer|consumer)/.source,
  /cluster\.(?:features|brokerProperties\.\d+)/.source,
].join("|");
const SETTING_PATH = new RegExp(String.raw`^((?:[^[\]]|\[[^\]]*\])*?(?:^|\.)(?:${MAPS}))\.(.+)$`);

/** `topics[0].config.min.insync.replicas` -> topics, 0, config, min.insync.replicas. */
function tokens(path: string): readonly Step[] {
  // Messages print a setting's path as `config["linger.ms"]`.
  const config = SETTING_PATH.exec(path.replace(/\["([^"]+)"\]$/, ".$1"));
  const head = config === null ? path : (config[1] as string);
  const parts: Step[] = [];
  for (const part of head.match(/(?:[^.[]|\[[^\]]*\]?)+/g) ?? []) {
    const match = /^([^[]*)((?:\[[A-Za-z0-9._*-]+\])*)$/.exec(part);
    if (match === null)
      throw new ScenarioError("--set", null, path, "expected a path such as a.b[0].c");
    if (match[1] !== "") parts.push(match[1] as string);
    for (const [, element = ""] of (match[2] as string).matchAll(/\[([^\]]+)\]/g)) {
      if (element === "*") parts.push(EACH);
      else parts.push(/^\d+$/.test(element) ? Number(element) : { named: element });
    }
  }
  if (config !== null) parts.push(config[2] as string);
  return parts;
}

function setAt(
  target: unknown,
  path: readonly Step[],
  value: unknown,
  override: Pick<Override, "key" | "from" | "isDefault">,
): void {
  const fail = (message: string) =>
    new ScenarioError(override.from ?? "--set", null, override.key, message);
  const [head, ...rest] = path;
  if (head === undefined || typeof target !== "object" || target === null) {
    throw fail("there is nothing to set at this path");
  }
  if (head === EACH) {
    for (const item of target as unknown[]) setAt(item, rest, value, override);
    return;
  }
  if (typeof head === "object") {
    const items = Array.isArray(target) ? target : [];
    const item = items.find((one) => nameOf(one) === head.named);
    if (item === undefined) {
      throw fail(
        `no element is named "${head.named}"; the names are ${items.map(nameOf).join(", ")}`,
      );
    }
    setAt(item, rest, value, override);
    return;
  }
  const holder = target as { [key: string | number]: unknown };
  if (rest.length === 0) {
    if (override.isDefault !== true || holder[head] === undefined) holder[head] = value;
    return;
  }
  if (Array.isArray(target) && holder[head] === undefined) {
    throw fail(`no element ${head}; there are ${target.length}`);
  }
  const inner = holder[head];
  if (inner === undefined && rest[0] === EACH) throw fail(`the scenario has no ${head}`);
  if (inner === undefined || isPick(inner) || isBetween(inner)) holder[head] = {};
  else if (head === "clients") holder[head] = expandClients(inner) ?? {};
  setAt(holder[head], rest, value, override);
}
