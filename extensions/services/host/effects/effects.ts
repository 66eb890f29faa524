/** Collects what a trial's applications did, and checks it against the scenario's `effects` or learns them. */
import type { Finding } from "../../../../src/checks/finding.ts";
import type { EffectRules } from "../../../../src/scenario/applications/effects-schema.ts";
import { formatTime, type Micros, SECOND } from "../../../../src/sim/index.ts";
import type { FollowedInputs } from "../../../../src/trial/applications/followed.ts";
import { plural } from "../../../../src/util/numbers.ts";
import type { ApplicationActivity } from "../application-activity.ts";
import { checkFlows, EFFECT_CHECKS, type EffectCheck, type EffectProblem } from "./check.ts";
import { type Evidence, type Item, itemsOf } from "./items.ts";
import { type Lesson, lessonOf } from "./lesson.ts";
import { withoutLookups } from "./lookups.ts";
import { retryTopicsOf } from "./retries.ts";
import { unnoticedMistake } from "./self-test.ts";
import type { Trail } from "./trails.ts";

/** An input that is younger when the applications stop may still be in progress. */
const TIME_TO_TAKE_EFFECT = 60 * SECOND;

export interface Ending {
  /** When the applications were stopped. */
  readonly at: Micros;
  /** False if they were still busy then, because they generate their own load. */
  readonly wasQuiet: boolean;
}

export interface EffectsResult {
  readonly findings: readonly Omit<Finding, "at">[];
  readonly notes: readonly string[];
  /** By check: why it was skipped, or null if it was evaluated. */
  readonly skipped: ReadonlyMap<EffectCheck, string | null>;
  readonly followed: readonly FollowedInputs[];
  readonly repeated: number;
  /** Why the checks cannot be trusted to fail, or null. */
  readonly doubt: string | null;
}

export class Effects {
  /** The places from which the applications have taken inputs back. `check` finds them. */
  retryTopics: ReadonlySet<string> = new Set();
  readonly #evidence: Evidence;
  readonly #items: readonly Item[];
  readonly #applications: readonly ApplicationActivity[];
  readonly #ending: Ending;

  constructor(evidence: Evidence, applications: readonly ApplicationActivity[], ending: Ending) {
    this.#evidence = evidence;
    this.#applications = applications;
    this.#ending = ending;
    const { output } = evidence;
    const reporting = new Set(
      output.flatMap((one) => (one.tone === "report" ? one.application : [])),
    );
    // Rules that earlier releases saved may rest on error output.
    const counted = output.filter(
      ({ tone, application }) =>
        tone === "report" || (tone === "aside" && !reporting.has(application)),
    );
    this.#items = itemsOf({ ...evidence, output: counted });
  }

  get items(): readonly Item[] {
    return this.#items;
  }

  get wasQuiet(): boolean {
    return this.#ending.wasQuiet;
  }

  /** The items have private values, so any text that quotes them must pass through this. */
  mask(text: string): string {
    return this.#evidence.names?.secrets.mask(text) ?? text;
  }

  /** `keyStores` are the machines that run Redis. */
  learn(keyStores: readonly string[], isUniform: boolean): Lesson {
    const { output, keyWrites, lastWrites } = this.#evidence;
    // Log lines and keys count only for an application that has no other effect. Otherwise they are
    // commentary and caches, which a crash may well leave out.
    // If applications share a topic, a rebalance changes which of them prints a line.
    const sinks = this.#applications
      .filter(
        ({ isSink, kafka, topicsRead }) =>
          isSink && !topicsRead.some((topic) => kafka.shares(topic)),
      )
      .map(({ name }) => name);
    const keepers = this.#applications.filter(
      ({ kafka, neighbors }) =>
        kafka.written.size === 0 && neighbors.every((one) => keyStores.includes(one)),
    );
    const items = itemsOf({
      ...this.#evidence,
      output: output.filter(
        ({ tone, application }) => tone === "report" && sinks.includes(application),
      ),
      keyWrites: keyWrites.filter(({ client }) =>
        keepers.some(({ instances }) => instances.some(({ name }) => name === client)),
      ),
    });
    const readers = this.#applications.flatMap((application) => {
      const topics = application.topicsRead.filter(
        (topic) =>
          this.#dueRecords(topic).length > 0 && this.#firstUnread(application, topic) === undefined,
      );
      return topics.length === 0 ? [] : [[application.name, topics] as const];
    });
    // An application may create its tables when it starts.
    const firstInputAt = items.reduce(
      (first, { kind, at }) =>
        kind === "request" || kind === "record" ? Math.min(first, at ?? 0) : first,
      Number.POSITIVE_INFINITY,
    );
    const writers = this.#applications.filter(({ instances }) =>
      instances.some(({ name }) => (lastWrites.get(name) ?? -1) >= firstInputAt),
    );
    return lessonOf({
      items: withoutLookups(items),
      output,
      keyWrites,
      databaseWriters: writers.map(({ name }) => name),
      applications: this.#applications,
      readers: Object.fromEntries(readers),
      isComplete: this.#isComplete,
      isUniform,
    });
  }

  check(rules: EffectRules): EffectsResult {
    const places = rules.flows.flatMap(({ causes }) => Object.keys(causes));
    // A rule that names a request may rest on anything in its response.
    const named = [...places, ...rules.flows.map(({ input }) => input), ...Object.keys(rules.ids)];
    const items = withoutLookups(this.#items, named).filter(
      ({ kind, place }) => kind !== "key" || places.includes(place),
    );
    let checked = checkFlows(items, rules, this.#isComplete);
    const retryTopics = retryTopicsOf(this.#applications, checked);
    if (retryTopics.size > 0) checked = checkFlows(items, rules, this.#isComplete, retryTopics);
    this.retryTopics = retryTopics;
    const { inputs, repeated, problems, notes } = checked;
    const readers = Object.entries(rules.readers);
    const stopped = readers.flatMap(([name, topics]) => this.#stopped(name, topics));
    const hasRecords = readers.some(([, topics]) =>
      topics.some((topic) => this.#dueRecords(topic).length > 0),
    );
    const ofFlows = (has: boolean, reason: string): string | null =>
      !has ? reason : inputs === 0 ? "no input could be followed" : null;
    const causes = ofFlows(
      rules.flows.some((flow) => Object.keys(flow.causes).length > 0),
      "no input has a known effect",
    );
    const skipped = new Map<EffectCheck, string | null>([
      ["effect-missing", causes],
      ["effects-partial", causes],
      ["effect-repeated", ofFlows(rules.flows.length > 0, "no input has a known effect")],
      ["consumer-stopped", hasRecords ? null : "no application reads a topic that has records"],
    ]);
    const findings = [...stopped, ...(problems.length > 0 ? problems : this.#skipped(rules))].map(
      (one) => ({
        ...one,
        description: EFFECT_CHECKS[one.check],
      }),
    );
    const followed = [...checked.followed].map(([{ input, causes }, { length: count }]) => ({
      input,
      count,
      effects: Object.keys(causes),
    }));
    const mistake =
      findings.length > 0
        ? null
        : unnoticedMistake(items, rules, this.#isComplete, checked, retryTopics);
    const doubt =
      mistake && `the checks do not notice when ${mistake}, so a pass would mean nothing`;
    return { findings, notes, skipped, followed, repeated, doubt };
  }

  /** A reader that jumps over records has no effect for them, even if none of its effects can be seen. */
  #skipped({ readers }: EffectRules): EffectProblem[] {
    return this.#applications.flatMap(({ name, kafka }) =>
      [...kafka.positions.values()]
        .filter(({ topic, skipped }) => skipped > 0 && readers[name]?.includes(topic))
        .slice(0, 1)
        .map(({ topic, partition, skipped }) => ({
          check: "effect-missing" as const,
          detail: `skipped:${name}:${topic}`,
          observed: `${name} skipped ${plural(skipped, "record")} of ${topic}-${partition} when it started again at the end of the log`,
        })),
    );
  }

  #isDue(at: Micros | null): boolean {
    return this.#ending.wasQuiet || (at !== null && at <= this.#ending.at - TIME_TO_TAKE_EFFECT);
  }

  /** A record that was written before a consumer's very first position was not meant for that consumer. */
  readonly #isComplete = (trail: Trail): boolean => {
    const isEarly = ({ position }: Item): boolean =>
      position !== undefined &&
      this.#applications.some(
        (one) => position.offset < (one.kafka.positionOf(position)?.first ?? 0),
      );
    return this.#isDue(trail.first?.at ?? null) && !trail.all.some(isEarly);
  };

  #dueRecords(topic: string): Item[] {
    return this.#items.filter(({ position, at }) => position?.topic === topic && this.#isDue(at));
  }

  #firstUnread({ kafka }: ApplicationActivity, topic: string): Item | undefined {
    return this.#dueRecords(topic).find(
      ({ position }) =>
        position !== undefined && position.offset >= (kafka.positionOf(position)?.next ?? 0),
    );
  }

  #stopped(name: string, topics: readonly string[]): EffectProblem[] {
    const application = this.#applications.find((one) => one.name === name);
    if (application === undefined) return [];
    return topics.flatMap((topic) => {
      const { position } = this.#firstUnread(application, topic) ?? {};
      if (position === undefined) return [];
      const { exit } = application;
      const end =
        exit === null ? `, although it ran until ${formatTime(this.#ending.at)}` : `: ${exit}`;
      const observed = `${name} never got past offset ${position.offset} of ${topic}-${position.partition}${end}`;
      return { check: "consumer-stopped", detail: `${name}:${topic}`, observed };
    });
  }
}
