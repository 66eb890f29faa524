/** A scenario that is being inferred from a project, on top of what the user has written. */

import { basename } from "node:path";
import { stringify } from "yaml";
import { isFaultKind, KINDS } from "../../../src/faults/plan.ts";
import { onlyKills } from "../../../src/observe/declared-effects.ts";
import { nameOfModule } from "../../../src/scenario/applications/apps-schema.ts";
import {
  type EffectRules,
  learnedComparison,
} from "../../../src/scenario/applications/effects-schema.ts";
import { type Json, listOf, objectOf } from "./project-files.ts";
import type { ApplicationEntry } from "./survey.ts";

/** Inputs per second. It is low, so that a slow service keeps up. */
export const RATE = 2;

/** The fields of every project's scenario, unless the user has set them. */
export function defaultsOf(root: string) {
  return {
    name: nameOfModule(root),
    description: `Runs ${basename(root)} unmodified while its processes are killed, paused and partitioned`,
    duration: "30s",
    nemesis: { kinds: ["kill", "pause", "partition"], clients: "only", after: "4s" },
  };
}

/** True if the user lists no faults, and leaves it to a nemesis to kill the applications. */
export function leavesKillsOpen(saved: Json): boolean {
  if ("faults" in saved) return false;
  if (!("nemesis" in saved)) return true;
  const { kinds = ["kill"], clients = false } = objectOf(saved["nemesis"]);
  const named = listOf(kinds).map(String).filter(isFaultKind);
  return clients !== false && named.some((kind) => onlyKills(KINDS[kind].effects));
}

/**
 * Most of a trial's events would create the 50 partitions of each internal topic, or be the empty fetches
 * of their followers. A follower's fetch still returns as soon as there is a record.
 */
const UNDISTURBED_CLUSTER = {
  config: {
    "offsets.topic.num.partitions": 1,
    "transaction.state.log.num.partitions": 1,
    "replica.fetch.wait.max.ms": 2_000,
  },
};

/** True if the user says nothing about the brokers, and aims no fault at them. */
export function sparesBrokers(saved: Json): boolean {
  const fields = ["cluster", "timeouts", "faults", "maintenance", "admin", "rollout"];
  if (fields.some((name) => name in saved)) return false;
  return !("nemesis" in saved) || objectOf(saved["nemesis"])["clients"] === "only";
}

export class Draft {
  readonly #root: string;
  /** The fields that the user has written. */
  readonly saved: Json;
  apps: ApplicationEntry[] = [];
  readonly services: Json[];
  readonly topics: Json[];
  requests: readonly Json[];
  producers: readonly Json[];
  schemaRegistry: unknown;
  effects: EffectRules | undefined;
  /** The gaps that inference left. The scenario is inconclusive while there is any. */
  readonly missing: string[] = [];
  readonly notCovered: string[];
  /** The applications that the user listed, and that were left out. */
  readonly leftOut: string[];
  /** True if an application was left out because it could not run. */
  isPartial = false;
  /** Each inferred part and its source, as a label and a sentence. */
  summary: [string, string][] = [];

  constructor(root: string, saved: Json) {
    this.#root = root;
    this.saved = saved;
    const entries = (list: unknown): Json[] => [...listOf(list)] as Json[];
    const http = objectOf(saved["http"]);
    this.services = entries(saved["services"]);
    this.topics = entries(saved["topics"]);
    this.producers = entries(saved["producers"]).map((one) => ({ rate: RATE, ...one }));
    this.requests = entries(http["requests"]);
    this.schemaRegistry = http["schemaRegistry"];
    this.notCovered = listOf(saved["notCovered"]).map(String);
    this.leftOut = listOf(saved["leftOut"]).map(String);
    for (const producer of this.producers)
      for (const name of listOf(objectOf(producer)["topics"])) this.addTopic(String(name));
  }

  /** Returns false if it is already there. */
  addTopic(name: string, partitions = 1): boolean {
    if (this.topics.some((topic) => objectOf(topic)["name"] === name)) return false;
    this.topics.push(partitions === 1 ? { name } : { name, partitions });
    return true;
  }

  get value(): Json {
    const { saved, apps, services, topics, requests, producers, schemaRegistry, missing } = this;
    const nonEmpty = <T>(list: readonly T[]): readonly T[] | undefined =>
      list.length === 0 ? undefined : list;
    const hasHttp = "http" in saved || requests.length > 0 || schemaRegistry !== undefined;
    const defaults = defaultsOf(this.#root);
    const value = {
      ...defaults,
      ...("faults" in saved && { nemesis: undefined }),
      ...(sparesBrokers(saved) && { cluster: UNDISTURBED_CLUSTER }),
      ...saved,
      topics,
      services: nonEmpty(services),
      apps,
      producers: nonEmpty(producers),
      http: hasHttp
        ? { ...objectOf(saved["http"]), requests: nonEmpty(requests), schemaRegistry }
        : undefined,
      effects: this.effects ?? (saved["effects"] === "learn" ? undefined : saved["effects"]),
      compare: this.effects ? learnedComparison(saved["compare"]) : saved["compare"],
      notCovered: nonEmpty([...new Set(this.notCovered)]),
      leftOut: nonEmpty(this.leftOut),
      missing: nonEmpty(missing),
      // The verdict is already known, so the trial only has to show the applications' output.
      ...(missing.length > 0 && {
        duration: "5s",
        nemesis: undefined,
        faults: undefined,
        checks: undefined,
      }),
    };
    return JSON.parse(JSON.stringify(value));
  }

  /** The summary becomes the leading comment. */
  get text(): string {
    const lines = [...this.summary, ...this.missing.map((one) => ["Missing", one] as const)].map(
      ([label, sentence]) => `#   ${label.padEnd(12)} ${sentence.replace(/\s+/g, " ")}\n`,
    );
    return `# Inferred from the project's files, and from runs without faults:\n${lines.join("")}${stringify(this.value, { lineWidth: 0 })}`;
  }
}

/** The label of the parts of a summary that say what the applications are given. A result has its own row `Load`. */
export const INPUT = "Input";
