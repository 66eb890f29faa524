/** Opens the scenarios that a campaign's journal refers to. */
import { realKafkaOf } from "../../cluster/backend.ts";
import { type Expected, resolveScenario } from "../../scenario/scenario.ts";
import type { Extension } from "../extension.ts";
import type { JournalHeader } from "../files/journal.ts";
import { parseSeedRange } from "../planning/seeds.ts";
import type { CodeGate } from "./code-gate.ts";
import { codeIn, distinct } from "./named-code.ts";
import { codeOfScenarios, readWritten } from "./scenario-code.ts";

/**
 * Takes everything that the rest of a campaign runs through the gate. `scenarios` are arguments, and
 * `journal` is the journal's name. Throws UsageError, ScenarioError or CodeWithheld.
 */
export function requireJournalCode(
  header: JournalHeader,
  scenarios: readonly string[],
  journal: string,
  cwd: string,
  gate: CodeGate,
): void {
  const { variant, overrides = [] } = header;
  const use = { ...realKafkaOf(header), variant, overrides };
  const code = distinct([
    ...codeIn(use, gate.extensions),
    ...scenarios.flatMap((argument) => codeOfScenarios(argument, cwd, use, gate.extensions)),
  ]);
  gate.require(journal, code, "the campaign was not resumed", [
    `a campaign with the seeds ${header.seeds}, whose finished trials "trial merge" sums up`,
  ]);
}

/** Reads a scenario's `expect:`, which needs none of its code. Throws UsageError or ScenarioError. */
export function expectationsOf(
  argument: string,
  { seeds, overrides, variant }: JournalHeader,
  cwd: string,
  extensions: readonly Extension[],
): Expected | undefined {
  const { file } = readWritten(argument, cwd, extensions);
  return resolveScenario(file, String(parseSeedRange(seeds).from), overrides, [], variant).expected;
}
