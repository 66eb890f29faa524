/** Combines the requirements that the trials of one scenario, or of one property, left untested. */
import type { Requirement, UntestedRequirement } from "../../scenario/requirement.ts";
import { distinctBy } from "../../util/group-by.ts";
import type { Outcome } from "../outcome/outcome.ts";

export class UntestedAcrossTrials {
  #trials = 0;
  readonly #missed = new Map<string, { requirement: UntestedRequirement; trials: number }>();
  /** The distinct requirements that name topics. */
  readonly #ofTopics = new Map<string, UntestedRequirement>();
  readonly #acknowledging = new Set<string>();

  /**
   * Adds one trial. Any requirement that it does not list as untested counts as tested, unless it needs a
   * topic that acknowledged nothing in this `outcome`.
   */
  add(requirements: readonly Requirement[], outcome: Pick<Outcome, "scopes"> | null = null): void {
    this.#trials++;
    for (const topic of acknowledgingTopics(outcome)) this.#acknowledging.add(topic);
    const untested = requirements.filter((requirement) => requirement.state === "untested");
    const byName = new Map(untested.map((requirement) => [requirement.name, requirement]));
    for (const [name, requirement] of byName) {
      if (requirement.topics) this.#ofTopics.set(JSON.stringify(requirement), requirement);
      const before = this.#missed.get(name);
      const isKept = before !== undefined && !isBefore(requirement, before.requirement);
      this.#missed.set(name, {
        requirement: isKept ? before.requirement : requirement,
        trials: (before?.trials ?? 0) + 1,
      });
    }
  }

  /** Those that no trial tested, and those that every trial had to test. */
  list(): UntestedRequirement[] {
    const missed = [...this.#missed.values()]
      .filter(({ requirement, trials }) => !requirement.isOnceEnough || trials === this.#trials)
      .map(({ requirement }) => requirement);
    const ofTopics = [...this.#ofTopics.values()]
      .filter(({ topics = [] }) => topics.some((topic) => !this.#acknowledging.has(topic)))
      .sort((a, b) => (a.reason < b.reason ? -1 : 1));
    return distinctBy([...missed, ...ofTopics], ({ name }) => name).sort((a, b) =>
      a.name < b.name ? -1 : 1,
    );
  }
}

function acknowledgingTopics(outcome: Pick<Outcome, "scopes"> | null): string[] {
  return (outcome?.scopes ?? []).flatMap(({ kind, name, figures }) =>
    kind === "topic" && figures.acknowledged > 0 ? name : [],
  );
}

/** The stricter form is kept. The choice must not depend on the order in which the trials finished. */
function isBefore(a: UntestedRequirement, b: UntestedRequirement): boolean {
  return a.isOnceEnough === b.isOnceEnough ? a.reason < b.reason : !a.isOnceEnough;
}
