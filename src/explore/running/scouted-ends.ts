/**
 * Ends the large searches of an answer once another has refuted it by scouting. They would otherwise exhaust
 * the bounds that the scout has skipped. Each first gets as many rounds of scouting as that one had, and ends
 * with its report of that moment, so the answer does not depend on which was faster.
 */
import type { Report } from "../engine/report.ts";

interface Round {
  readonly job: number;
  /** The bound that the job was searching. */
  readonly faults: number;
  readonly report: Report;
}

export class ScoutedEnds {
  readonly #refuting: Round[] = [];
  readonly #fruitless: Round[] = [];

  note(job: number, faults: number, report: Report): void {
    const { round } = report;
    if (round !== undefined)
      (round.refutes ? this.#refuting : this.#fruitless).push({ job, faults, report });
  }

  /** Returns null while the job goes on. Whatever happened after `lastBound` does not count. */
  reportOf(job: number, lastBound: number): Report | null {
    const ends = (own: Round, other: Round): boolean =>
      other.job !== job && other.faults <= own.faults && indexOf(other) <= indexOf(own);
    const last = this.#fruitless.find(
      (own) =>
        own.job === job &&
        own.faults <= lastBound &&
        this.#refuting.some((other) => ends(own, other)),
    );
    return last?.report ?? null;
  }
}

function indexOf({ report }: Round): number {
  return report.round?.index ?? 0;
}
