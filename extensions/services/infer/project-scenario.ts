/** The scenario for a project's folder. It is inferred again whenever one of its inputs changes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { writeOutput } from "../../../src/campaign/files/output-file.ts";
import { OWN_FILE } from "../../../src/campaign/files/output-kinds.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { ScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { cacheFolder, isCached, publish } from "../../runtime/cache-folder.ts";
import type { Draft } from "./draft.ts";
import { type InferenceTools, inferScenario } from "./infer.ts";
import { codeKey, OF_THE_TRIAL, projectKey } from "./inference-key.ts";
import { lineupOf } from "./lineup.ts";
import { ProjectFiles } from "./project-files.ts";
import { type ApplicationEntry, surveyOf } from "./survey.ts";

interface Inferred {
  readonly entries: readonly ApplicationEntry[];
  /** The cache file that would hold it. Its name changes whenever an input does. */
  readonly path: string;
  readonly text: string;
}

/** By folder. One command may look its scenario up several times. */
const inferred = new Map<string, Inferred>();

/**
 * Completes what the user has written, reports what it inferred, and returns the scenario as YAML. Throws
 * UsageError or ScenarioError.
 */
export function projectScenario(root: string, saved: ScenarioFile, tools: InferenceTools): string {
  const files = new ProjectFiles(root);
  const key = projectKey(files, saved);
  const pathOf = (entries: readonly ApplicationEntry[]): string =>
    join(cacheFolder(), "scenarios", `${key}-${codeKey(files, entries)}.yaml`);
  const known = inferred.get(root);
  if (known !== undefined && known.path === pathOf(known.entries))
    return withTrialFields(known.text, saved);
  const survey = surveyOf(files);
  const members = lineupOf(survey, saved.value, tools.progress);
  const entries = members.map(({ entry }) => entry);
  let path = pathOf(entries);
  const isKnown = isCached(path) && members.every(({ obstacle }) => obstacle === null);
  const draft = isKnown ? null : inferScenario(survey, members, saved, tools);
  // The inference has built the applications, which may have revealed their libraries.
  if (draft !== null) path = pathOf(entries);
  const text = draft === null ? readFileSync(path, "utf8") : cached(draft, path);
  inferred.set(root, { entries, path, text });
  const summary = text.split("\n").filter((line) => line.startsWith("# "));
  if (summary.length > 1) for (const line of summary) tools.progress(line.slice(2));
  return withTrialFields(text, saved);
}

/** The cached scenario may have earlier values. An incomplete one lacks these fields on purpose. */
function withTrialFields(text: string, saved: ScenarioFile): string {
  const { value } = saved;
  const cachedFile = parseDocument(text);
  for (const name of OF_THE_TRIAL)
    if (name in value && cachedFile.has(name))
      cachedFile.set(name, cachedFile.createNode(value[name]));
  // A mistake in them is reported with its line in the user's file.
  resolveScenario({ ...saved, value: cachedFile.toJS() }, "1");
  return cachedFile.toString({ lineWidth: 0 });
}

/** An incomplete scenario is not cached, because installing something may complete it. */
function cached({ text, missing, isPartial }: Draft, path: string): string {
  if (missing.length > 0 || isPartial) return text;
  const partial = `${path}.${process.pid}`;
  writeOutput(partial, text, OWN_FILE);
  publish(partial, path);
  return text;
}
