/** Joins the jobs that run a scenario's ordinary trials, in their order and whichever of them was faster. */

import { distinctBy } from "../../util/group-by.ts";
import type { SamplePart, SampleReport, UnsavedHarm } from "../engine/sought.ts";
import { conditionsReport } from "./file-conditions.ts";

export class SampleParts {
  readonly #parts: (SamplePart | null)[];

  constructor(count: number) {
    this.#parts = Array.from({ length: count }, () => null);
  }

  note(index: number, part: SamplePart): void {
    this.#parts[index] = part;
  }

  /** False once the job has ended, or an earlier one has refuted every question. */
  isNeeded(index: number): boolean {
    return this.#needed[index] === null;
  }

  /** For each inquiry. It is null while a job is needed, and empty if there are no jobs. */
  get reports(): SampleReport[] | null {
    const parts = this.#needed.filter((part) => part !== null);
    if (parts.length < this.#needed.length) return null;
    const labels: string[] = [];
    // Each finding has its own failure file.
    const labeled = (finding: UnsavedHarm): UnsavedHarm => {
      const { label } = finding.failure;
      const others = labels.filter((other) => other === label).length;
      labels.push(label);
      const failure = {
        ...finding.failure,
        label: others === 0 ? label : `${label}-${others + 1}`,
      };
      return { ...finding, failure };
    };
    const conditions = parts.map((part) => part.conditions);
    return (parts[0]?.reports ?? []).map(({ reductions }, inquiry) => {
      const own = parts.flatMap(({ reports }) => reports[inquiry] ?? []);
      const all = [...own, conditionsReport(conditions, inquiry)];
      const findings = all.flatMap((one) => one.findings).sort((a, b) => a.faults - b.faults);
      return {
        trials: own.reduce((sum, { trials }) => sum + trials, 0),
        tried: own.flatMap(({ tried }) => tried),
        reductions,
        findings: distinctBy(findings, ({ harm, cause }) => `${harm} ${cause}`).map(labeled),
        doubts: distinctBy(
          all.flatMap(({ doubts }) => doubts),
          (doubt) => (doubt.kind === "unfinished-cover" ? doubt.kind : JSON.stringify(doubt)),
        ),
      };
    });
  }

  get #needed(): readonly (SamplePart | null)[] {
    const last = this.#parts.findIndex((part) => part?.refutesAll);
    return last < 0 ? this.#parts : this.#parts.slice(0, last + 1);
  }
}
