/** The settings that a learner can choose up front, and the scene built from them. */
import type { Scene } from "../engine/tape.ts";
import type { Problem } from "./problem.ts";

export interface Settings {
  readonly seed: string;
  readonly mode: "kraft" | "zookeeper";
  readonly brokers: number;
  readonly partitions: number;
  /** The replication factor. */
  readonly replicas: number;
  readonly min: number;
  readonly acks: "0" | "1" | "all";
  /** The number of consumers in the group. */
  readonly members: number;
}

/** Lesson-specific options appended to the scene's commands. */
export interface Stage {
  readonly cluster?: string;
  readonly topic?: string;
  readonly producer?: string;
  readonly member?: string;
  /** Commands that replace the first three records. */
  readonly first?: readonly string[];
  /** The settings without which these options cannot run. `brokers` is a minimum. */
  readonly needs?: Partial<Pick<Settings, "mode" | "acks" | "brokers">>;
}

export const USUAL: Settings = {
  seed: "1",
  mode: "kraft",
  brokers: 3,
  partitions: 1,
  replicas: 3,
  min: 2,
  acks: "all",
  members: 1,
};

/** The allowed values of each setting. The seed can be any text. */
export const CHOICES = {
  mode: ["kraft", "zookeeper"],
  brokers: [1, 2, 3, 4, 5],
  partitions: [1, 2, 3, 4],
  replicas: [1, 2, 3, 4, 5],
  min: [1, 2, 3],
  acks: ["0", "1", "all"],
  members: [0, 1, 2, 3, 4],
} as const;

export type Choice = keyof typeof CHOICES;
export const SETTING_NAMES = Object.keys(CHOICES) as Choice[];

/** Reads the settings for which `textOf` returns one of the allowed values. */
export function chosen(textOf: (key: Choice) => string | null): Partial<Settings> {
  const entries = SETTING_NAMES.flatMap((key) => {
    const value = CHOICES[key].find((one) => String(one) === textOf(key));
    return value === undefined ? [] : [[key, value]];
  });
  return Object.fromEntries(entries);
}

/** Returns why no cluster can run with these settings, or null if one can. `changes` were just chosen. */
export function settingsProblem(
  settings: Settings,
  { needs = {} }: Stage = {},
  changes: Partial<Settings> = {},
): Problem | null {
  const { replicas, brokers, mode, acks, min } = { ...settings, ...changes };
  if (replicas > brokers) return { kind: "replicas", count: replicas, value: String(brokers) };
  if ("min" in changes && min > replicas) return { kind: "minIsr", count: replicas };
  if (acks !== (needs.acks ?? acks)) return { kind: "needsAcks" };
  if (mode !== (needs.mode ?? mode)) return { kind: "needsKRaft" };
  return brokers < (needs.brokers ?? 0)
    ? { kind: "needsBrokers", count: needs.brokers ?? 0 }
    : null;
}

export const MOST_BROKERS = 5;
export const TOPIC = "orders";
export const GROUP = "billing";
export const PRODUCER = "p1";
/** Alphabetical keys that hash to different partitions when there are three. */
export const KEYS = ["ann", "bob", "cem"];

const FIRST = [`send ${PRODUCER} ${TOPIC} a b c for=1s`];

export function sceneOf(settings: Settings, stage: Stage = {}): Scene {
  const { seed, mode, brokers, partitions, replicas, min, acks, members } = settings;
  const plane = mode === "kraft" ? "controllers=3" : "zookeeper=3";
  const spare = MOST_BROKERS - brokers;
  const names = Array.from({ length: members }, (_, i) => `c${i + 1}`);
  // Each partition has a different preferred leader.
  const lists = Array.from({ length: partitions }, (_, p) =>
    Array.from({ length: replicas }, (_, i) => ((p + i) % brokers) + 1).join(","),
  );
  const inner = Array.from({ length: Math.min(3, brokers) }, (_, i) => i + 1).join(",");
  return [
    line(
      "cluster",
      `seed=${seed} brokers=${brokers} spare=${spare} ${plane} offsets.topic.num.partitions=1`,
      stage.cluster,
    ),
    line("topic", `__consumer_offsets replicas=${inner} cleanup.policy=compact`),
    line(
      `topic ${TOPIC}`,
      `partitions=${partitions} replicas=${lists.join("/")} min.insync.replicas=${min}`,
      stage.topic,
    ),
    line(`producer ${PRODUCER}`, `acks=${acks}`, stage.producer),
    ...names.map((name) => memberLine(name, stage)),
    ...(members > 0 ? [`wait group ${GROUP} ${names.join(",")}`] : []),
    ...(stage.first ?? FIRST),
  ];
}

/** Returns the command that adds a member to the existing group. */
export function memberLine(name: string, stage: Stage): string {
  return line(`member ${name}`, `${TOPIC} group=${GROUP}`, stage.member);
}

function line(...words: (string | undefined)[]): string {
  return words.filter(Boolean).join(" ");
}
