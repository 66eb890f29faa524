/**
 * Normalizes pasted settings to Kafka's names and types. It accepts any spelling of a name, quoted
 * numbers and booleans, any letter case, spaces in lists, and other units such as hours.
 *
 * Unknown names and invalid values are left for the schema to report. Random choices (`{ pick }`,
 * `{ between }`) keep their form.
 */

import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import {
  BROKER_DEFAULTS,
  RACK_AWARE_SELECTOR,
  REPLICA_SELECTOR,
  topicDefaults,
} from "../../model/kafka/config.ts";
import { ZOOKEEPER_DEFAULTS } from "../../model/zookeeper/config.ts";
import { isBetween, isPick } from "../random/draw.ts";
import type { Aspect, Needed } from "../requirement.ts";
import { ASSIGNORS, assignorNames } from "./clients/assignors.ts";
import { CHOOSES } from "./control-plane.ts";
import type { Alias, SettingOwner } from "./names/aliases.ts";
import { allowedValues } from "./names/allowed-values.ts";
import { bearingOf } from "./names/bearing.ts";
import { changesDiskUse } from "./names/disk-settings.ts";
import { meaningOf } from "./names/spelling.ts";

/** Explains how a setting was interpreted, if it was renamed or has no effect. */
export interface SettingNote extends Consequence {
  /** The name as written. */
  readonly name: string;
  /** The Kafka setting it was read as, or null if it has no effect. */
  readonly key: string | null;
  /** Why it has no effect, if the reason is something other than not being simulated. */
  readonly why?: string;
  /** Says how the trial differs from what was written. */
  readonly warning?: string;
  /** What has its own value for this broker setting, which takes precedence. */
  readonly overriddenBy?: "topic" | "broker";
  /** The values that could not be determined, for the reason in `warning`. */
  readonly unknown?: Unknown;
  /** Its value, if that is a class that Kafka 4.0 has removed. */
  readonly removedClass?: string;
  /** True if it is not simulated, and would change the use of a disk that has a size. */
  readonly isOfDiskUse?: true;
  /** True if it makes a producer compress its batches. */
  readonly compresses?: true;
  /** Its value, if it is `metadata.log.dir`. */
  readonly metadataDirectory?: string;
  /** Its value, if it is a `num.io.threads` below Kafka's default. */
  readonly fewHandlers?: number;
  /** The release that a file names, if it is simulated as another. */
  readonly namedRelease?: string;
}

/** Why a note cannot turn a failing condition into a pass. A note to which none applies is a requirement. */
export type WhyHarmless =
  /** Kafka, or the tool that deploys it, treats the input in the same way. */
  | "as-in-kafka"
  /** The trial applies the input, and the note only points out its effect. */
  | "applied"
  /** The trial is worse off than the user's system. */
  | "only-adds-harm"
  /** Another part of the user's input takes precedence, as the manual says. */
  | "chosen"
  /** It is about something that is no part of the question, or that no check can observe. */
  | "outside"
  /** The input has no value to simplify, and the note names the default that was taken. */
  | "not-stated"
  /** The model imitates this release with the closest one that it has, and the result names that. */
  | "closest-release"
  /** Another requirement is untested whenever this can matter. */
  | "required-elsewhere"
  /** An earlier release of kafka-trial stored only its text. */
  | "recorded";

/** What a note means for a result. Without `bearsOn`, its `warning` can change any answer. */
export interface Consequence {
  /** Set if it is another kind of requirement than a setting. */
  readonly kind?: Needed["kind"];
  /** The questions whose answer it can change. If there are none, the setting is met. */
  readonly bearsOn?: readonly Aspect[];
  readonly whyHarmless?: WhyHarmless;
  /** The one change that would let a trial test it. */
  readonly remedy?: string;
  /** The file that has it, with the line if that is known, as in `server.properties:12`. */
  readonly place?: string;
  /** True for a field or a flag that a trial would ignore, which a command rejects. */
  readonly isMistake?: true;
  /** True if it is enough that one trial of a campaign applies it. */
  readonly isOnceEnough?: true;
  /**
   * Set if it matters only after a broker is replaced, crashes or reboots, or a server loses power. A
   * `needed-reboot` is one in a trial in which a partition could not spare another replica. A
   * `quorum-reboot` is that of a server without which the untouched ones are no majority.
   */
  readonly onlyAfter?:
    | "replacement"
    | "crash"
    | "reboot"
    | "needed-reboot"
    | "quorum-reboot"
    | "power-loss";
  /** The path of a value whose flag, such as `--kafka`, replaces what the note is about. */
  readonly settledBy?: string;
  /** True if it is about the cost of a trial, and so remains a warning. */
  readonly isOfCost?: true;
}

/** The consequence of what Kafka does in the same way, or what cannot change any answer. */
export function harmless(whyHarmless: WhyHarmless): Consequence {
  return { bearsOn: [], whyHarmless };
}

export function mistake(remedy: string): Consequence {
  return { isMistake: true, isOnceEnough: true, remedy };
}

/** The values that depend on something that is not read or not evaluated. */
export interface Unknown {
  /**
   * Paths in a scenario, such as `cluster.brokers` or `topics[orders].config.min.insync.replicas`. `topics`
   * stands for the list of topics. Empty if any part of the system could be affected.
   */
  readonly keys: readonly string[];
  /** True if only their defaults are unknown, so that a value in any file settles them. */
  readonly unlessStated?: boolean;
  /** True if it can add harm, but cannot prevent any that the rest of the system shows. */
  readonly onlyAdds?: boolean;
  /** True for a resource that only refers to Kafka, such as an exporter. It counts only with `--strict`. */
  readonly onlyRefers?: true;
  /** Present if it matters only to an incident in which ZooKeeper servers fail in this way. */
  readonly onlyIf?: EnsembleFailure;
  /** True if no search depends on them, as with sizes and the failures of ZooKeeper servers. */
  readonly onlyInTrials?: boolean;
  /** How to settle them, if neither `--set` nor rendering the file does. */
  readonly remedy?: string;
  /** The file or the cluster that leaves them open. */
  readonly from?: string;
  readonly line?: number | undefined;
}

export type EnsembleFailure =
  /** Too many servers lose power for the others to preserve what was not synced. */
  | { readonly of: "power" }
  /** Of `voters` servers, one of the numbers in `failed` is away. Without them, any number counts. */
  | { readonly of: "servers"; readonly voters?: number; readonly failed?: readonly number[] };

export function warningNote(name: string, warning: string, consequence?: Consequence): SettingNote {
  return { name, key: null, warning, ...consequence };
}

/** A note that only `--verbose` and an audit show. */
export function remark(name: string, text: string, why: WhyHarmless): SettingNote {
  return warningNote(name, text, harmless(why));
}

/** Kafka's default for `num.io.threads`. */
const DEFAULT_HANDLERS = 8;

const REMOVED_CLASSES =
  /^org\.apache\.kafka\.clients\.producer\.(internals\.Default|UniformSticky)Partitioner$/;

/** A note on a setting that is not simulated. Only its value can make one that matters harmless. */
export function unsimulatedSetting(name: string, value: unknown): SettingNote {
  const isHarmless = bearingOf(name).length > 0 && bearingOf(name, value).length === 0;
  const [removedClass] = REMOVED_CLASSES.exec(String(value).trim()) ?? [];
  const isOfDiskUse = changesDiskUse(name, value);
  return {
    name,
    key: null,
    ...(isHarmless && harmless("outside")),
    ...(removedClass && { removedClass }),
    ...(isOfDiskUse && { isOfDiskUse }),
  };
}

export function formatPlace(file: string, line: number | null | undefined): string {
  return line ? `${file}:${line}` : file;
}

export interface ReadSettings {
  readonly config: { readonly [key: string]: unknown };
  readonly notes: readonly SettingNote[];
  /** Maps each Kafka name to its spelling in the file, if they differ. */
  readonly names: ReadonlyMap<string, string>;
}

const DEFAULTS: { readonly [place in SettingOwner]: { readonly [key: string]: unknown } } = {
  broker: BROKER_DEFAULTS,
  topic: topicDefaults(BROKER_DEFAULTS),
  producer: PRODUCER_DEFAULTS,
  consumer: CONSUMER_DEFAULTS,
  zookeeper: ZOOKEEPER_DEFAULTS,
};

export function readSettings(
  given: { readonly [name: string]: unknown },
  place: SettingOwner,
): ReadSettings {
  const config: { [key: string]: unknown } = {};
  const notes = new Map<string, SettingNote>();
  const names = new Map<string, string>();
  const winners = new Map<string, Synonym>();
  for (const [name, value] of Object.entries(given)) {
    const meaning = meaningOf(name, place);
    if (meaning === null) {
      config[name] = value;
      continue;
    }
    if ("withoutEffect" in meaning) {
      notes.set(name, unsimulatedNote(name, value, meaning.withoutEffect, place));
      continue;
    }
    const { key, rank = 0 } = meaning.alias;
    const unsimulated = selectorWarning(key, value);
    if (unsimulated !== null) {
      notes.set(name, warningNote(name, unsimulated));
      continue;
    }
    const synonym = { name, rank, value: typed(value, meaning.alias, DEFAULTS[place][key]) };
    const before = winners.get(key);
    const [winner, loser] = before && before.rank <= rank ? [before, synonym] : [synonym, before];
    winners.set(key, winner);
    config[key] = winner.value;
    if (name !== key) notes.set(name, { name, key });
    if (loser !== undefined) notes.set(loser.name, overriddenNote(loser, winner));
    if (winner.name === key) names.delete(key);
    else names.set(key, winner.name);
  }
  return { config, notes: [...notes.values()], names };
}

/** Returns a warning if the setting names a replica selector that the model lacks, and otherwise null. */
export function selectorWarning(key: string, value: unknown): string | null {
  if (key !== REPLICA_SELECTOR || typeof value !== "string") return null;
  const isKnown = ["", RACK_AWARE_SELECTOR].includes(value.trim());
  return isKnown ? null : `not simulated, but could matter: ${key}`;
}

/** One of the names under which a section has a setting. */
interface Synonym {
  readonly name: string;
  readonly rank: number;
  readonly value: unknown;
}

/** Kafka itself prefers `log.retention.ms` to `log.retention.hours`, but two spellings contradict each other. */
function overriddenNote({ name, rank, value }: Synonym, winner: Synonym): SettingNote {
  const why = `overridden by ${winner.name}`;
  const isContradiction = rank === winner.rank && value !== winner.value;
  if (!isContradiction) return { name, key: null, why };
  return warningNote(name, `${name} is ${why}`, mistake("Remove one of them"));
}

function unsimulatedNote(
  name: string,
  value: unknown,
  setting: string,
  place: SettingOwner,
): SettingNote {
  const owners = Object.entries(DEFAULTS).flatMap(([owner, keys]) =>
    setting in keys ? `${owner}s` : [],
  );
  // librdkafka names its socket buffers as brokers do.
  const isClient = place === "producer" || place === "consumer";
  if (isClient && /^socket\.(send|receive)\.buffer\.bytes$/.test(setting)) {
    const text = `${name} is not simulated for a ${place}, which has Java's ${setting.replace("socket.", "")}`;
    return warningNote(name, text, { bearsOn: bearingOf(setting, value) });
  }
  if (owners.length === 0) {
    const compresses =
      place === "producer" &&
      /^compression\.(type|codec)$/.test(setting) &&
      String(value).trim().toLowerCase() !== "none";
    const key = CHOOSES[setting] ?? null;
    return {
      ...unsimulatedSetting(name, value),
      key,
      ...(compresses && { compresses }),
      ...(setting === "metadata.log.dir" && { metadataDirectory: String(value).trim() }),
      ...(setting === "num.io.threads" &&
        Number(value) < DEFAULT_HANDLERS && { fewHandlers: Number(value) }),
    };
  }
  const reason = `it is simulated only for ${owners.join(" and ")}`;
  const text = `${name} has no effect as a ${place} setting: ${reason}`;
  // Brokers have a limit of their own with this name. Kafka ignores the others too.
  const isOwn = place === "broker" && setting === "fetch.max.bytes";
  if (!isOwn) return remark(name, text, "as-in-kafka");
  return warningNote(name, text, { bearsOn: bearingOf(setting, value) });
}

function typed(value: unknown, alias: Alias, like: unknown): unknown {
  if (isPick(value)) return { ...value, pick: value.pick.map((one) => typed(one, alias, like)) };
  const { key, times = 1 } = alias;
  if (isBetween(value)) return { between: value.between.map((one) => one * times) };
  if (typeof value !== "string" && typeof value !== "number" && typeof value !== "boolean") {
    return value;
  }
  const text = String(value).trim();
  if (key === ASSIGNORS) return assignorNames(text);
  // YAML reads the name of a rack such as 1 as a number.
  if (key === "client.rack") return text;
  const word = alias.values?.[text.toLowerCase()];
  if (word !== undefined) return word;
  if (typeof like === "number") {
    const number = numberIn(text, key);
    // -1 is "no limit" in every unit.
    if (number === null || number < 0) return number ?? value;
    return number * times;
  }
  if (typeof like === "boolean") {
    const known = { true: true, false: false }[text.toLowerCase()];
    return known ?? value;
  }
  return wordIn(text, key) ?? (typeof value === "string" ? text : value);
}

const SIZES: { readonly [unit: string]: number } = { b: 1, kb: 1024, mb: 1_048_576 };
const TIMES: { readonly [unit: string]: number } = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Parses `604800000` or `1_048_576`, and Spring's `16KB` or `500ms` for sizes and times. */
export function numberIn(text: string, key: string): number | null {
  const [, digits, unit = ""] = /^(-?\d[\d_]*(?:\.\d+)?)\s*([a-z]*)$/i.exec(text) ?? [];
  if (digits === undefined) return null;
  const number = Number(digits.replace(/_/g, ""));
  if (unit === "") return number;
  const factor = (key.endsWith(".ms") ? TIMES : SIZES)[unit.toLowerCase()];
  return factor === undefined ? null : number * factor;
}

/** Matches an allowed value, ignoring case and whitespace. */
function wordIn(text: string, key: string): string | null {
  const plain = (word: string) => word.toLowerCase().replace(/\s+/g, "").replace(/-/g, "_");
  return allowedValues(key).find((word) => plain(word) === plain(text)) ?? null;
}
