/** Combines the requirements that the trials of one scenario, or of one property, left untested. */
import type { Requirement, UntestedRequirement } from "../../scenario/requirement.ts";

export class UntestedAcrossTrials {
  #trials = 0;
  readonly #missed = new Map<string, { requirement: UntestedRequirement; trials: number }>();

  /** Adds one trial. Any requirement that it does not list as untested counts as tested. */
  add(requirements: readonly Requirement[]): void {
    this.#trials++;
    const untested = requirements.filter((requirement) => requirement.state === "untested");
    const byName = new Map(untested.map((requirement) => [requirement.name, requirement]));
    for (const [name, requirement] of byName) {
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
    return [...this.#missed.values()]
      .filter(({ requirement, trials }) => !requirement.isOnceEnough || trials === this.#trials)
      .map(({ requirement }) => requirement)
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }
}

/** The stricter form is kept. The choice must not depend on the order in which the trials finished. */
function isBefore(a: UntestedRequirement, b: UntestedRequirement): boolean {
  return a.isOnceEnough === b.isOnceEnough ? a.reason < b.reason : !a.isOnceEnough;
}
