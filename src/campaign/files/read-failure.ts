/** Reads a failure file from disk, and takes the code that it names through the gate. */

import { resolve } from "node:path";
import {
  type FailureFile,
  mapScenarioPaths,
  parseFailureFile,
} from "../../analysis/replay/failure-file.ts";
import { plural } from "../../util/numbers.ts";
import { orElse } from "../../util/or-else.ts";
import type { CodeGate } from "../code/code-gate.ts";
import { beyond, type CodeSource, codeIn, type NamedCode, onOneLine } from "../code/named-code.ts";
import { readText } from "../library.ts";
import { memoryError } from "../memory.ts";

/** What a command does with a failure file. By default, it runs the whole trial. */
export interface FailureUse {
  /** The code that the caller replaces or does not run. It is not looked for, named or loaded. */
  readonly ignores?: readonly Exclude<keyof CodeSource, "scenario">[];
  /** Removes the parts of the scenario that the answer does not depend on. */
  readonly reduce?: (scenario: FailureFile["scenario"]) => FailureFile["scenario"];
  /** What the command's own scenario and flags say. The file needs no trust for the code that they name. */
  readonly own?: CodeSource;
  /** True if the gate may leave out the user's checks. The caller must then heed `withheld`. */
  readonly acceptsFewerChecks?: boolean;
}

export interface OpenedFailure extends FailureFile {
  /** Says which checks the gate has removed from the scenario. Its trial must not pass. */
  readonly withheld?: string;
}

const NOT_RUN = "the trial was not run";
const NOT_CHECKED = "only the built-in checks were evaluated";

/** Throws UsageError, ScenarioError or CodeWithheld. */
export function readFailureFile(
  argument: string,
  cwd: string,
  gate: CodeGate,
  use: FailureUse = {},
): OpenedFailure {
  const { extensions, warn } = gate;
  const text = readText(resolve(cwd, argument), argument, "failure file");
  const stored = parseFailureFile(text, argument);
  // The estimate may be too high, and a stored file must keep opening.
  const tooLarge = memoryError(stored.scenario, argument);
  if (tooLarge !== null) warn(`warning: ${tooLarge.message}\n`);
  const { ignores = [], reduce = (scenario) => scenario } = use;
  const codeOf = (file: CodeSource): NamedCode[] =>
    codeIn({ ...file, ...Object.fromEntries(ignores.map((key) => [key, undefined])) }, extensions);
  const variant = ignores.includes("variant") ? null : stored.variant;
  let file: OpenedFailure = { ...stored, variant, scenario: reduce(stored.scenario) };
  const locate = (say: typeof warn): FailureFile =>
    extensions.reduce(
      (from, { locateFiles }) => locateFiles?.(from, argument, cwd, say) ?? from,
      file,
    );
  gate.open(argument, text);
  // Code that does not run need not exist.
  const found = orElse(() => locate(() => {}), file);
  const own = gate.policy === "none" ? undefined : use.own;
  const isOwn =
    own !== undefined && beyond(codeOf(absolute(own)), codeOf(absolute(found))).length === 0;
  if (isOwn) gate.close(argument);
  const code = isOwn ? [] : codeOf(found);
  const withheld = gate.withheldOf(argument, code);
  file = withheld.length === 0 ? locate(warn) : found;
  if (!use.acceptsFewerChecks || withheld.some(({ removeFrom }) => removeFrom === undefined)) {
    gate.require(argument, code, NOT_RUN, recordedFacts(stored));
  } else if (!gate.admits(argument, code, NOT_CHECKED)) {
    const scenario = withheld.reduce(
      (rest, part) => part.removeFrom?.(rest) ?? rest,
      file.scenario,
    );
    file = { ...file, scenario, withheld: gate.whyMissing(argument, NOT_CHECKED, withheld) };
  }
  return { ...file, variant: file.variant ?? stored.variant };
}

function absolute({ scenario, ...source }: CodeSource): CodeSource {
  return { ...source, ...(scenario && { scenario: mapScenarioPaths(scenario, resolve) }) };
}

function recordedFacts(file: FailureFile): string[] {
  const { scenario, seed, plan, verdict, why, violations, property, failOn = [] } = file;
  return [
    `the scenario ${scenario.name} with seed ${seed} and ${plural(plan.faults.length, "fault")}`,
    `the verdict ${verdict}${why === null ? "" : `: ${why}`}`,
    ...violations.slice(0, 1).map(({ check, observed }) => `a violation of ${check}: ${observed}`),
    ...(violations.length > 1 ? [plural(violations.length - 1, "further violation")] : []),
    ...(property === undefined ? [] : [`a failed property: ${property.message}`]),
    ...failOn.map((condition) => `the condition --fail-on ${condition}`),
  ].map(onOneLine);
}
