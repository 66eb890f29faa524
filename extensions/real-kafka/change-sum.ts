/** Adds up the changed code that a campaign's trials executed. */

import type { ChangeTally } from "../../src/campaign/results/targets.ts";
import type { TrialSummary } from "../../src/campaign/workers/task.ts";
import type { JvmStart } from "../../src/cluster/backend.ts";
import type { ChangedCode } from "../../src/cluster/real-evidence.ts";
import { type ChangeCoverage, changeCoverage } from "../../src/trial/judge/change-coverage.ts";

/** The digest includes the probes, so a journal with older ones is compared by its lines. */
export function isSameChange(recorded?: ChangedCode, current?: ChangedCode): boolean {
  const hasSameProbes =
    recorded?.launcherVersion === current?.launcherVersion &&
    recorded?.methods.every(({ branches }) => branches !== undefined);
  if (recorded === undefined || hasSameProbes) {
    return recorded?.digest === current?.digest;
  }
  const linesOf = (code?: ChangedCode): string =>
    JSON.stringify(code?.methods.map((one) => [one.class, one.name, one.descriptor, one.lines]));
  return linesOf(recorded) === linesOf(current);
}

export class ChangeSum implements ChangeTally {
  readonly #code: ChangedCode;
  readonly #jvmStart: JvmStart | undefined;
  readonly #probes = new Set<number>();

  constructor(code: ChangedCode, jvmStart: JvmStart | undefined) {
    this.#code = code;
    this.#jvmStart = jvmStart;
  }

  add(executed: TrialSummary["executed"]): boolean {
    if (executed !== undefined && executed.digest !== this.#code.digest) return false;
    for (const probe of executed?.probes ?? []) this.#probes.add(probe);
    return true;
  }

  coverage(): ChangeCoverage {
    return changeCoverage(this.#code, this.#probes, this.#jvmStart);
  }
}
