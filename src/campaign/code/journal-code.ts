/** Opens the scenarios that a campaign's journal refers to. */

import { realKafkaOf } from "../../cluster/backend.ts";
import { type Expected, resolveScenario } from "../../scenario/scenario.ts";
import type { Extension } from "../extension.ts";
import type { JournalHeader } from "../files/journal.ts";
import { parseSeedRange } from "../planning/seeds.ts";
import type { CodeGate } from "./code-gate.ts";
import { beyond, codeIn, distinct } from "./named-code.ts";
import { codeOfScenarios, readWritten } from "./scenario-code.ts";
import { recordAsOwn } from "./trust-record.ts";

/**
 * Takes everything that the rest of a campaign runs through the gate. `named` are the scenarios on the command
 * line, and `journal` is the journal's name. Throws UsageError, ScenarioError or CodeWithheld.
 */
export function requireJournalCode(
  header: JournalHeader,
  named: readonly string[],
  journal: string,
  cwd: string,
  gate: CodeGate,
): void {
  const { variant, overrides = [] } = header;
  const use = { ...realKafkaOf(header), variant, overrides };
  const scenarios = named.length > 0 ? named : (header.arguments ?? header.scenarios);
  const own = named.flatMap((argument) => codeOfScenarios(argument, cwd, {}, gate.extensions));
  const code = distinct([
    ...codeIn(use, gate.extensions),
    ...scenarios.flatMap((argument) => codeOfScenarios(argument, cwd, use, gate.extensions)),
  ]);
  gate.open(journal, JSON.stringify(header));
  gate.require(journal, beyond(own, code), "the campaign was not resumed", [
    `a campaign with the seeds ${header.seeds}, whose finished trials "trial merge" sums up`,
  ]);
  // Resuming changes a committed journal, which is the user's own from then on.
  if (gate.trustsAll) recordAsOwn(JSON.stringify(header));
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
