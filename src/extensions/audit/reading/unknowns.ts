/** Decides which unknown values matter to an audit, and gives each its unsafe reading if it has one. */

import type { Override } from "../../../scenario/overrides.ts";
import type { SettingNote } from "../../../scenario/settings/read-settings.ts";
import type { Unknown } from "../formats/unknown.ts";
import { type Guess, MIN_ISR, UNCLEAN } from "../system.ts";
import type { Reading, Readings } from "./readings.ts";
import { emptied } from "./readings.ts";
import type { Remarks } from "./remarks.ts";

/** The name of an override that stands for an unknown value. */
export const UNSAFE_READING = "unknown, so the unsafe reading";

const UNSAFE: { readonly [setting: string]: string } = {
  [MIN_ISR]: "1",
  [UNCLEAN]: "true",
  "transaction.state.log.min.isr": "1",
  "eligible.leader.replicas.enable": "false",
  acks: "1",
  "enable.idempotence": "false",
  retries: "0",
  "enable.auto.commit": "true",
  "auto.offset.reset": "latest",
};
const FACTOR = /replication\.?factor$/i;
/** Sizes and long periods play no part in a miniature. Any other simulated setting matters. */
const HARMLESS = /partitions$|retention|segment|roll\.|bytes$|\.size$|memory$|^delete\.topic/;
/** A topic's own value replaces each of these broker settings. */
const OF_TOPIC: { readonly [key: string]: string } = {
  "cluster.config.default.replication.factor": "replicationFactor",
  [`cluster.config.${MIN_ISR}`]: `config.${MIN_ISR}`,
  [`cluster.config.${UNCLEAN}`]: `config.${UNCLEAN}`,
};

/** Returns the name under which `--set` takes a key. */
export function shortName(key: string): string {
  return key.replace(/^(\w+\[(\*|\d+)\]\.|cluster\.)(config\.)?/, "");
}

function settingIn(key: string): string {
  return shortName(key.replace(/\[.*\]/, "[*]"));
}

export function hasUnsafeReading(key: string): boolean {
  return settingIn(key) in UNSAFE;
}

function statedIn(readings: readonly Reading[]): Map<string, string> {
  const all = readings.flatMap(({ overrides }) => overrides.filter(({ isDefault }) => !isDefault));
  return new Map(all.map(({ key, value }) => [key, value]));
}

/** What the files and the command line say for certain. */
class Certainties {
  readonly #stated: ReadonlyMap<string, string>;
  readonly #given: ReadonlyMap<string, string>;
  readonly #topics: readonly string[];
  /** True if a running cluster has listed its topics. */
  readonly #hasAllTopics: boolean;

  constructor(readings: readonly Reading[], given: readonly Override[]) {
    this.#stated = statedIn(readings);
    this.#given = new Map(given.map(({ key, value }) => [shortName(key), value]));
    const topics = [...this.#stated.keys()].flatMap((key) => /^topics\[.*?\]/.exec(key) ?? []);
    this.#topics = [...new Set(topics)];
    this.#hasAllTopics = readings.some(
      ({ assignments, notes }) =>
        assignments.size > 0 && !notes.some(({ unknown }) => unknown?.keys.includes("topics")),
    );
  }

  /** True if the key is known after all, or cannot change a result. `reading` leaves it open. */
  settles(key: string, { unlessStated = false }: Unknown, reading: Reading): boolean {
    const [setting, field] = [settingIn(key), OF_TOPIC[key]];
    if (key === "topics") return this.#hasAllTopics;
    if (HARMLESS.test(setting) || [key, setting, field ?? ""].some((one) => this.#given.has(one)))
      return true;
    if (/^(producers|consumers)\[/.test(key)) {
      const own = statedIn([reading]);
      const valueOfClient = (name: string): string | undefined =>
        this.#given.get(name) ?? own.get(`producers[*].config.${name}`);
      // Such a producer does not start with any unsafe value.
      const isIdempotent =
        valueOfClient("enable.idempotence") === "true" ||
        Boolean(valueOfClient("transactional.id"));
      return (
        (isIdempotent && /\.(acks|retries|enable\.idempotence)$/.test(key)) ||
        (unlessStated && own.has(key))
      );
    }
    if (
      this.#stated.has(key) &&
      (unlessStated || (key.startsWith("topics[") && this.#hasAllTopics))
    )
      return true;
    return (
      field !== undefined &&
      this.#topics.length > 0 &&
      this.#topics.every((one) => this.#stated.has(`${one}.${field}`))
    );
  }

  unsafeValueOf(key: string): string | undefined {
    if (!FACTOR.test(key)) return UNSAFE[settingIn(key)];
    // With fewer replicas than have to be in sync, the topic would never have accepted a write.
    const least = key.includes("transaction") ? "transaction.state.log.min.isr" : MIN_ISR;
    return (
      this.#given.get(least) ??
      this.#stated.get(key.replace(/\]\..*|$/, `].config.${least}`)) ??
      this.#stated.get(`cluster.config.${least}`) ??
      "1"
    );
  }
}

/**
 * Returns the readings with the unsafe values added, and records each guess. `given` is the command line, and
 * `hasLibrary` is true if it names a library, whose defaults the clients then have.
 */
export function withUnsafeReadings(
  { readings, notes }: Omit<Readings, "skipped">,
  given: readonly Override[],
  hasLibrary: boolean,
  remarks: Remarks,
): Reading[] {
  const known = new Certainties(readings, given);
  const guessesOf = ({ unknown }: SettingNote, reading: Reading): Guess[] => {
    if (unknown === undefined) return [];
    const { keys, from = reading.source.files[0].file, line } = unknown;
    if (keys.length === 0) return [{ key: null, from, line, isUnsafe: false }];
    return keys
      .filter((key) => !known.settles(key, unknown, reading))
      .filter((key) => !(hasLibrary && unknown.unlessStated && key.startsWith("producers")))
      .map((key) => {
        const value = known.unsafeValueOf(key);
        return { key, value, from, line, isUnsafe: value !== undefined };
      });
  };
  const completed = (reading: Reading): Reading => {
    const unsafe = reading.notes.flatMap((note) =>
      guessesOf(note, reading).flatMap((guess): Override[] => {
        remarks.guess(guess);
        const { key, value, from } = guess;
        // Only a single setting is written on the line that leaves it open.
        const line =
          note.unknown?.keys.length === 1 && !note.unknown.unlessStated ? guess.line : undefined;
        return key && value ? [{ key, value, from, line, name: UNSAFE_READING }] : [];
      }),
    );
    const keys = new Set(unsafe.map(({ key }) => key));
    const kept = reading.overrides.filter(({ key }) => !keys.has(key));
    return { ...reading, overrides: [...kept, ...unsafe] };
  };
  // What the folder's other files leave open counts as one more source, and so as a client of its own.
  const others = readings
    .slice(0, 1)
    .map((first) => ({ ...completed({ ...emptied(first), notes }), notes: [] }))
    .filter(({ overrides }) => overrides.length > 0);
  return [...readings.map(completed), ...others];
}
