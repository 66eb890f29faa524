/** Decides which unknown values matter, and gives each its safe or its unsafe reading. */

import { COPIES, MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import type { LibraryName } from "../clients/client-libraries.ts";
import type { Unknown } from "../unknown.ts";
import type { Guess } from "./guess.ts";
import type { Reading, Readings } from "./readings.ts";
import { emptied } from "./readings.ts";
import type { Remarks } from "./remarks.ts";

/** The name of an override that stands for an unknown value. */
export const UNSAFE_READING = "unknown, so the unsafe reading";

const READINGS: { readonly [setting: string]: Guess["readings"] } = {
  [MIN_ISR]: { safe: "2", unsafe: "1" },
  [UNCLEAN]: { safe: "false", unsafe: "true" },
  "transaction.state.log.min.isr": { safe: "2", unsafe: "1" },
  "eligible.leader.replicas.enable": { safe: "true", unsafe: "false" },
  acks: { safe: "all", unsafe: "1" },
  "enable.idempotence": { safe: "true", unsafe: "false" },
  retries: { safe: "2147483647", unsafe: "0" },
  "enable.auto.commit": { safe: "false", unsafe: "true" },
  "auto.offset.reset": { safe: "earliest", unsafe: "latest" },
};

/** What the rest of the system allows the safe reading to be. */
export interface SafeLimits {
  readonly brokers: number;
  readonly allowsIdempotence: boolean;
}

/** The values that the command line adds to the files. */
export interface Given {
  readonly overrides: readonly Override[];
  readonly library?: LibraryName | undefined;
  /** True if the files change a scenario, whose topics they may not describe. */
  readonly hasScenario?: boolean;
  /** True if each broker keeps the values in which its own file differs from the others. */
  readonly keepsDiffering?: boolean;
  /** Selects the safe reading of unknown settings, instead of the unsafe one. */
  readonly safe?: SafeLimits;
}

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

export function isOfSize(key: string): boolean {
  return HARMLESS.test(settingIn(key));
}

export function hasUnsafeReading(key: string): boolean {
  return settingIn(key) in READINGS;
}

function statedIn(readings: readonly Reading[]): Map<string, string> {
  const all = readings.flatMap(({ overrides }) => overrides.filter(({ isDefault }) => !isDefault));
  return new Map(all.map(({ key, value }) => [key, value]));
}

/** What the files and the command line say for certain. */
class Certainties {
  readonly #stated: ReadonlyMap<string, string>;
  readonly #given: ReadonlyMap<string, string>;
  /** Empty if a scenario may have others. */
  readonly #topics: readonly string[];
  /** True if a running cluster has listed its topics. */
  readonly #hasAllTopics: boolean;

  constructor(readings: readonly Reading[], given: readonly Override[], hasScenario: boolean) {
    this.#stated = statedIn(readings);
    this.#given = new Map(given.map(({ key, value }) => [shortName(key), value]));
    const topics = [...this.#stated.keys()].flatMap((key) => /^topics\[.*?\]/.exec(key) ?? []);
    this.#topics = hasScenario ? [] : [...new Set(topics)];
    this.#hasAllTopics = readings.some(
      ({ assignments, notes, source }) =>
        assignments.size > 0 &&
        source.format !== "log directories" &&
        !notes.some(({ unknown }) => unknown?.keys.includes("topics")),
    );
  }

  /** True if the key is known after all, or cannot change a result. `reading` leaves it open. */
  settles(key: string, { unlessStated = false }: Unknown, reading: Reading): boolean {
    const [setting, field] = [settingIn(key), OF_TOPIC[key]];
    if (key === "topics") return this.#hasAllTopics;
    if (isOfSize(key) || [key, setting, field ?? ""].some((one) => this.#given.has(one)))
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

  readingsOf(
    key: string,
    { brokers = COPIES, allowsIdempotence = true }: Partial<SafeLimits> = {},
  ): Guess["readings"] {
    const setting = settingIn(key);
    if (setting === "name")
      return { safe: "absent", unsafe: key.slice("topics[".length, -"].name".length) };
    if (setting === "enable.idempotence" && !allowsIdempotence)
      return { safe: "false", unsafe: "false" };
    if (!FACTOR.test(key)) return READINGS[setting];
    const safe = Math.max(Number(this.#minIsrOf(key)), Math.min(COPIES, brokers));
    return { safe: `${safe}`, unsafe: "1" };
  }

  #minIsrOf(key: string): string {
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
 * Returns the readings with a value for each unknown setting, and records each guess. The clients have the
 * defaults of `library`, if the command line names one.
 */
export function withReadings(
  { readings, notes }: Omit<Readings, "skipped">,
  { overrides, library, safe, hasScenario = false }: Given,
  remarks: Remarks,
): Reading[] {
  if (![...notes, ...readings.flatMap((reading) => reading.notes)].some(({ unknown }) => unknown))
    return [...readings];
  const known = new Certainties(readings, overrides, hasScenario);
  const guessesOf = ({ unknown, warning: reason }: SettingNote, reading: Reading): Guess[] => {
    if (unknown === undefined) return [];
    const { keys, from = reading.source.files[0].file, line, unlessStated: _, ...advice } = unknown;
    if (keys.length === 0) return [{ key: null, from, line, reason, isUnsafe: false, ...advice }];
    return keys
      .filter((key) => !known.settles(key, unknown, reading))
      .filter((key) => !(library && unknown.unlessStated && key.startsWith("producers")))
      .map((key) => {
        const both = known.readingsOf(key, safe);
        return {
          key,
          value: both?.unsafe,
          from,
          line,
          reason,
          isUnsafe: both !== undefined,
          readings: both,
          ...advice,
        };
      });
  };
  const completed = (reading: Reading): Reading => {
    const added = reading.notes.flatMap((note) =>
      guessesOf(note, reading).flatMap((guess): Override[] => {
        remarks.guess(guess);
        const { key, from } = guess;
        const value = safe ? guess.readings?.safe : guess.value;
        // Only a single setting is written on the line that leaves it open.
        const line =
          note.unknown?.keys.length === 1 && !note.unknown.unlessStated ? guess.line : undefined;
        return key && value ? [{ key, value, from, line, name: UNSAFE_READING }] : [];
      }),
    );
    const keys = new Set(added.map(({ key }) => key));
    const kept = reading.overrides.filter(({ key }) => !keys.has(key));
    const absent = [...keys].flatMap((key) =>
      safe && settingIn(key) === "name" ? key.replace(/name$/, "") : [],
    );
    const exists = ({ key }: Override): boolean => !absent.some((topic) => key.startsWith(topic));
    return { ...reading, overrides: [...kept, ...added].filter(exists) };
  };
  // What the folder's other files leave open counts as one more source, and so as a client of its own.
  const others = readings
    .slice(0, 1)
    .map((first) => ({ ...completed({ ...emptied(first), notes }), notes: [] }))
    .filter(({ overrides }) => overrides.length > 0);
  return [...readings.map(completed), ...others];
}
