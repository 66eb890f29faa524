/** Writes an audit's scenarios, which users are meant to edit. */
import { resolve } from "node:path";
import { NEW_FILE } from "../../../src/campaign/files/output-kinds.ts";
import { hasOtherText, scenarioPath } from "../../../src/campaign/files/scenario-path.ts";
import type { Io } from "../../../src/cli/io.ts";
import { plural } from "../../../src/util/numbers.ts";

interface ScenarioText {
  readonly path: string;
  readonly text: string;
}

/** Keeps each file that differs from its new scenario. Returns the scenarios with the paths that they got. */
export function writeScenarios<Scenario extends ScenarioText>(
  scenarios: readonly Scenario[],
  io: Pick<Io, "cwd" | "outputs" | "err">,
): Scenario[] {
  const placed = scenarios.map((scenario) => ({
    ...scenario,
    path: scenarioPath(scenario.path, (path) => {
      const place = resolve(io.cwd, path);
      return hasOtherText(place, scenario.text) || io.outputs.inputs.has(place);
    }),
  }));
  // One error is enough if the disk is full.
  const isWritten = placed.every(({ path, text }) => io.outputs.tryWrite(path, text, NEW_FILE));
  const moved = placed.filter(({ path }, i) => path !== scenarios[i]?.path);
  if (isWritten && moved.length > 0)
    io.err(
      `note: kept ${plural(moved.length, "existing scenario")}, and wrote to numbered names such as ${moved[0]?.path}\n`,
    );
  return placed;
}
