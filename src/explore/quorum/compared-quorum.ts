/** What the searches of a quorum share, whichever harm they look for: its comparison with the full model. */

import {
  describeQuorumStep,
  formatQuorumStep,
  isQuorumFault,
  type QuorumStep,
} from "../../scenario/steps/quorum-steps.ts";
import type { RandomStream } from "../../sim/index.ts";
import type { QuorumPicture } from "../../trial/steps/quorum/quorum-pictures.ts";
import type { DecisionCount } from "../../trial/variant/report.ts";
import type { Doubt } from "../engine/doubts.ts";
import type { Confirmed, Host } from "../engine/subject.ts";
import { QuorumConformance } from "./quorum-conformance.ts";
import type { QuorumQuestion } from "./quorum-question.ts";

const RANDOM_PATH_STEPS = 30;

export abstract class ComparedQuorum {
  readonly isSearchable: boolean;
  protected readonly question: QuorumQuestion;
  protected readonly conformance: QuorumConformance;

  /** Throws VariantError. */
  constructor(question: QuorumQuestion, host: Host) {
    this.question = question;
    this.conformance = new QuorumConformance(question, host);
    this.isSearchable = this.conformance.small !== null;
  }

  compareRandomPath(random: RandomStream): Doubt | null {
    const path = this.conformance.randomPath(random, RANDOM_PATH_STEPS);
    const { disagreement } = this.conformance.compare(path);
    if (disagreement === null) return null;
    return {
      kind: "disagreement",
      ...disagreement,
      steps: disagreement.steps.map(formatQuorumStep),
    };
  }

  repeatEarlyCalls(): void {
    for (const decision of this.conformance.tables.replaced) decision.repeatEarlyCalls();
  }

  decisions(): DecisionCount[] {
    return [...this.conformance.calls];
  }

  doubts(): Doubt[] {
    return this.isSearchable ? [] : [{ kind: "nothing-replicated" }];
  }

  notes(): string[] {
    return [];
  }
}

/** `pictures` starts with the state before the steps. */
export function picturedSteps(
  steps: readonly QuorumStep[],
  pictures: readonly QuorumPicture[],
): Pick<Confirmed, "faults" | "steps"> {
  return {
    faults: steps.filter(isQuorumFault).length,
    steps: steps.map((step, index) => ({
      step: formatQuorumStep(step),
      description: describeQuorumStep(step),
      isFault: isQuorumFault(step),
      after: pictures[index + 1],
    })),
  };
}
