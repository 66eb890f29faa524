/** Watches what a property's invariant reads on real Kafka, which decides whether its result counts. */

import type { Observation, ObservationListener } from "../../../src/sim/index.ts";
import type { OwnCheck, OwnParts } from "../../../src/trial/own-parts.ts";
import { MISSING_OBSERVATIONS } from "../missing-observations.ts";
import type { Undecided } from "./claim.ts";

const LISTED = "docs/reference/observations.md lists what real Kafka lacks.";

/** Use one for each trial. */
export class Subscriptions {
  /** The parts to run the trial with. */
  readonly own: OwnParts;
  /** For each kind, whether an observation has arrived. */
  readonly #kinds = new Map<string, boolean>();
  #readsAll = false;

  constructor(own: OwnParts) {
    this.own = { ...own, checks: (own.checks ?? []).map((check) => this.#watched(check)) };
  }

  /** A missing observation can make an invariant fail, as well as hold. */
  get missing(): Undecided | undefined {
    const kinds = [...this.#kinds.keys()].filter((kind) => MISSING_OBSERVATIONS.includes(kind));
    if (kinds.length > 0)
      return {
        why: `the invariant reads ${kinds.join(", ")}, which real Kafka does not emit`,
        advice: `State the claim with other observations, or as a predicate. ${LISTED}`,
      };
    if (!this.#readsAll) return undefined;
    return {
      why: "the invariant reads every observation through onAny, and real Kafka emits only some",
      advice: `Subscribe to the kinds that it needs with observers.on. ${LISTED}`,
    };
  }

  /** Real Kafka emits some kinds in fewer situations than the model, so their absence refutes nothing. */
  get unseen(): Undecided | undefined {
    const kinds = [...this.#kinds].flatMap(([kind, hasArrived]) => (hasArrived ? [] : kind));
    if (kinds.length === 0) return undefined;
    return {
      why: `the invariant reads ${kinds.join(", ")}, which it never received`,
      advice: "Try more trials with --attempts, or state the claim as a predicate.",
    };
  }

  #watched(check: OwnCheck): OwnCheck {
    const attach: OwnCheck["attach"] = (observers, fail) =>
      check.attach(
        {
          on: (kind: string, listener: ObservationListener<never>) => {
            this.#kinds.set(kind, false);
            observers.on<Observation>(kind, (observation, node, at) => {
              this.#kinds.set(kind, true);
              return listener(observation as never, node, at);
            });
          },
          onAny: (listener) => {
            this.#readsAll = true;
            observers.onAny(listener);
          },
        },
        fail,
      );
    return { ...check, attach };
  }
}
