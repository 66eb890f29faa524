/** The core's ways from a file to a trial, with all extensions passed in, for tests and benchmarks. */

import { recordedClients } from "../../extensions/serve/server/recorded-trial.ts";
import type { FailureFile } from "../../src/analysis/replay/failure-file.ts";
import { recordedOptions } from "../../src/analysis/replay/recorded-options.ts";
import * as library from "../../src/campaign/library.ts";
import * as requests from "../../src/campaign/trial-request.ts";
import type { ScenarioFile } from "../../src/scenario/scenario-file.ts";
import type { TrialOptions } from "../../src/trial/trial.ts";
import { EXTENSIONS } from "../extensions.ts";

export function findScenario(argument: string, cwd: string): library.ScenarioSource {
  return library.findScenario(argument, cwd, EXTENSIONS);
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

export function recordedTrial(file: FailureFile): TrialOptions {
  return { ...recordedOptions(file), extensions: EXTENSIONS, ...recordedClients(file) };
}
