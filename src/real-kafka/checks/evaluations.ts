/** Records the evaluations of the invariants that the real Kafka backend checks itself. */
import { INVARIANTS } from "../../checks/catalogue.ts";
import type { Finding } from "../../checks/finding.ts";

export type Place = Pick<Finding, "topic" | "partition" | "brokers">;

export class Evaluations {
  readonly evaluated = new Set<string>();
  readonly #report: (finding: Omit<Finding, "at">) => void;

  constructor(report: (finding: Omit<Finding, "at">) => void) {
    this.#report = report;
  }

  /** `observed` is null if the invariant held. */
  add(check: string, observed: string | null, place: Place): void {
    this.evaluated.add(check);
    if (observed === null) return;
    this.#report({ check, description: INVARIANTS[check]?.description ?? "", observed, ...place });
  }
}
