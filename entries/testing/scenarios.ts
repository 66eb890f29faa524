/** The core's ways from a file to a trial, with all extensions passed in. */
import * as failures from "../../src/campaign/files/read-failure.ts";
import * as library from "../../src/campaign/library.ts";
import * as requests from "../../src/campaign/trial-request.ts";
import type { ScenarioFile } from "../../src/scenario/scenario-file.ts";
import type { FailureFile } from "../../src/trial/replay/failure-file.ts";
import { EXTENSIONS } from "../extensions.ts";
import { findScenario } from "../../extensions/services/scenarios/find-scenario.ts";

export { findScenario };

export function findScenarios(argument: string, cwd: string): library.ScenarioSource[] {
  return library.findScenarios(argument, cwd, findScenario);
}

export function parseSource(source: library.ScenarioSource): ScenarioFile {
  return library.parseSource(source, EXTENSIONS);
}

export function parseOnce(source: library.ScenarioSource): ScenarioFile {
  return library.parseOnce(source, EXTENSIONS);
}

export const prepare: typeof requests.prepare = (request, file) =>
  requests.prepare({ ...request, extensions: EXTENSIONS }, file);

export const prepareText: typeof requests.prepareText = (text, name, request) =>
  requests.prepareText(text, name, { ...request, extensions: EXTENSIONS });

export function readFailureFile(
  argument: string,
  cwd: string,
  warn?: (line: string) => void,
  replacesVariant?: boolean,
): FailureFile {
  return failures.readFailureFile(argument, cwd, warn, EXTENSIONS, replacesVariant);
}
