/** Collects the steps of a scenario that a trial could not take. */
import { type Requirement, untested } from "../../scenario/requirement.ts";
import type { Contribution } from "../participant.ts";

export class MissedSteps {
  readonly #list: "steps" | "quorumSteps";
  readonly #notes: string[] = [];
  readonly #requirements: Requirement[] = [];

  constructor(list: "steps" | "quorumSteps") {
    this.#list = list;
  }

  add(index: number, description: string): void {
    const name = `${this.#list}[${index}]`;
    const reason = `step ${index + 1} was not possible: ${description}`;
    this.#add(name, reason, `Remove ${name}, or add the steps that make it possible`);
  }

  addSetUp(reason: string): void {
    this.#add(
      this.#list,
      reason,
      "Change the settings so that the healthy cluster accepts a write",
    );
  }

  #add(name: string, reason: string, remedy: string): void {
    this.#notes.push(reason);
    this.#requirements.push(
      untested({ kind: "action", name }, { reason, remedy, isOnceEnough: true }),
    );
  }

  /** A replay may miss, as it does once the bug that it recorded is fixed. */
  contribution(isReplay: boolean): Contribution {
    return { notes: this.#notes, requirements: isReplay ? [] : this.#requirements };
  }
}
