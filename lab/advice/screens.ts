/** Helpers for the tests of printed advice. */
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { runTrial } from "../../src/trial/trial.ts";

/** Returns the items under each label of a screen, with their continuation lines joined. */
export function rowsOf(screen: string): Map<string, string[]> {
  const rows = new Map<string, string[]>();
  let items: string[] = [];
  for (const line of screen.replace(/\n {17}/g, " ").split("\n")) {
    const label = line.slice(0, 15).trim();
    if (label !== "") {
      items = rows.get(label) ?? [];
      rows.set(label, items);
    }
    items.push(line.slice(15));
  }
  return rows;
}

/** True if a scenario's sends all succeed once its faults are left out. */
export function worksWithoutFaults(fields: object): boolean {
  const text = JSON.stringify({ name: "calm", ...fields, faults: [] });
  const scenario = resolveScenario(parseScenarioFile(text, "calm.yaml"), "1");
  const { acknowledged, refused, indeterminate } = runTrial({ scenario, seed: "1" }).outcome;
  return acknowledged > 0 && refused + indeterminate === 0;
}
