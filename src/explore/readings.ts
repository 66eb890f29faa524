/** Searches each reading of settings files that leave the release or a value ambiguous. The worst decides. */
import type { Ambiguity } from "../campaign/given-settings.ts";
import { ScenarioError } from "../scenario/scenario-error.ts";
import { harmless, type SettingNote } from "../scenario/settings/read-settings.ts";
import { distinctBy } from "../util/group-by.ts";
import { decideSearch } from "./decision.ts";
import { UNAVAILABLE } from "./engine/inquiry.ts";
import {
  Exploration,
  type ExplorationProgress,
  type ExplorationRequest,
  VERDICT_ORDER,
} from "./exploration.ts";
import { readFailOn, searchedConditions } from "./partition/fail-on.ts";
import { type AnyAnswer, scenarioOf } from "./plan.ts";

type Way = Ambiguity["ways"][number];

/** A higher minimum than either reading's stops more writes, so the two bound no outage. */
const MINIMUM = /min\.(insync\.replicas|isr)$/;

export class Explorations {
  /** The exploration of the reading that trials take. */
  readonly first: Exploration;
  readonly #request: ExplorationRequest;
  /** Empty unless the files are ambiguous. */
  readonly #ways: readonly Way[];
  readonly #results: AnyAnswer[][] = [];
  #current: Exploration;

  /** Throws UsageError or ScenarioError. */
  constructor(request: ExplorationRequest, ambiguity: Ambiguity | undefined) {
    const { notes = [], budgetMs, variant, failOn } = request;
    this.#ways = possibleWays(request, ambiguity?.ways ?? []);
    const own = (): string[] => searchedConditions(scenarioOf(request, null).resolved.scenario);
    const asked = [...readFailOn(failOn), ...(this.#ways.length === 0 ? [] : own())];
    const seeksOutages = variant !== null || asked.includes(UNAVAILABLE);
    const searched = (this.#ways.length === 0 ? [] : (ambiguity?.keys ?? [])).filter(
      (key) => !(seeksOutages && MINIMUM.test(key)),
    );
    this.#request = {
      ...request,
      notes: notes.map((note) => withoutKeys(note, searched)),
      budgetMs: budgetMs && budgetMs / Math.max(1, this.#ways.length),
    };
    this.first = this.#current = new Exploration(this.#request);
  }

  /** Ends with the first reading that is violated. Throws VariantError. */
  *run(): Generator<ExplorationProgress, void, void> {
    const count = Math.max(1, this.#ways.length);
    for (let index = 0; index < count; index++) {
      const { overrides } = this.#ways[index] ?? this.#request;
      const { isInterrupted } = this.#current;
      if (index > 0) this.#current = new Exploration({ ...this.#request, overrides });
      if (isInterrupted) this.interrupt();
      for (const progress of this.#current.run())
        yield { ...progress, done: (index + progress.done) / count };
      const answers = this.#current.answers();
      this.#results.push(answers);
      if (decideSearch(answers).verdict === "violated") return;
    }
  }

  interrupt(): void {
    this.#current.stop("interrupt");
  }

  /** The answers for the worst reading, worst first. Call it after `run` has ended. */
  answers(): AnyAnswer[] {
    const ranks = this.#results.map((own) => VERDICT_ORDER.indexOf(decideSearch(own).verdict));
    const worst = ranks.indexOf(Math.min(...ranks));
    const answers = this.#results[worst] ?? [];
    if (this.#ways.length < 2) return answers;
    const [own, ...others] = [worst, ...[...ranks.keys()].filter((index) => index !== worst)].map(
      (index) => this.#ways[index]?.values.join(", "),
    );
    const also = others.length === 0 ? "" : `. Also searched: ${others.join("; ")}`;
    const note = `the files are ambiguous, and the worst reading decides. This answer is for ${own}${also}`;
    return answers.map((answer) => ({ ...answer, notes: [note, ...answer.notes] }));
  }
}

/** Returns none if a reading contradicts the other settings, because the rest then bound nothing. */
function possibleWays(request: ExplorationRequest, ways: readonly Way[]): Way[] {
  try {
    return distinctBy(ways, ({ overrides }) =>
      JSON.stringify(scenarioOf({ ...request, overrides }, null).resolved.scenario),
    );
  } catch (error) {
    if (error instanceof ScenarioError) return [];
    throw error;
  }
}

/** A value that is searched both ways is no longer in doubt. */
function withoutKeys(note: SettingNote, searched: readonly string[]): SettingNote {
  const { unknown, ...rest } = note;
  if (unknown === undefined || unknown.keys.length === 0) return note;
  const keys = unknown.keys.filter((key) => !searched.includes(key));
  return keys.length > 0
    ? { ...rest, unknown: { ...unknown, keys } }
    : { ...rest, ...harmless("applied") };
}
