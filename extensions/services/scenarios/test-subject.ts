/** Finds what `expectTrial` tests, which may include an application or a check that is a function. */

import { resolve } from "node:path";
import type {
  ExpectedTrialOptions,
  Main,
  TestSubject,
} from "../../../src/api/test/expect-trial.ts";
import type { Extension } from "../../../src/campaign/extension.ts";
import { findScenario, parseSource, type ScenarioSource } from "../../../src/campaign/library.ts";
import type { ScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { isModule, writeModule } from "../node/source.ts";
import { scenarioOfModule } from "./find-scenario.ts";

export function testSubject(
  scenario: string | Main,
  { judge }: ExpectedTrialOptions,
  extensions: readonly Extension[],
): TestSubject {
  const source = sourceOf(scenario);
  return {
    source,
    file: withJudge(judge, parseSource(source, extensions)),
    extensions,
    isNamed: typeof scenario === "string" && !scenario.includes("\n"),
    isInline,
  };
}

function sourceOf(scenario: string | Main): ScenarioSource {
  if (typeof scenario === "string") {
    const text = { argument: "(scenario)", file: "(scenario)", text: scenario };
    return scenario.includes("\n") ? text : findScenario(scenario, process.cwd());
  }
  const module = moduleOf(scenario, "app", true);
  return { argument: module, file: module, text: scenarioOfModule(module) };
}

/** Paths of the modules that were made from functions. They exist only in this process. */
const inlineModules = new Set<string>();

function isInline(module: string): boolean {
  return inlineModules.has(resolve(module));
}

function moduleOf(main: (input: never) => unknown, kind: string, called: boolean): string {
  const name = main.name === "" ? kind : main.name.toLowerCase();
  const path = resolve(`${name}-${inlineModules.size + 1}.js`);
  inlineModules.add(path);
  writeModule(path, main, called);
  return path;
}

function withJudge(judge: ExpectedTrialOptions["judge"], file: ScenarioFile): ScenarioFile {
  if (judge === undefined) return file;
  const module = typeof judge === "string" ? judge : moduleOf(judge, "judge", false);
  if (!isModule(module)) throw new UsageError(`judge: no file ${module}`);
  const { checks = [] } = file.value;
  return { ...file, value: { ...file.value, checks: [...(checks as string[]), module] } };
}
