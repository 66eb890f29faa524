/** The commented scenario that `trial init` and `--write` save in a project's folder. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { writeOutput } from "../../../src/campaign/files/output-file.ts";
import { NEW_FILE, SCENARIO_SCHEMA } from "../../../src/campaign/files/output-kinds.ts";
import { scenarioJsonSchema } from "../../../src/scenario/schema/scenario-schema.ts";
import { TRIAL_COMMAND } from "../../../src/util/trial-command.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { inline } from "./advice.ts";
import { declaredTopics } from "./compose.ts";
import { evidentDatabases } from "./databases.ts";
import { defaultsOf } from "./draft.ts";
import { producerFor, requestOf } from "./infer-load.ts";
import { OWN_FOLDER, ownFolder } from "./own-folder.ts";
import { type Json, listOf, objectOf } from "./project-files.ts";
import { findSamples } from "./samples/find-samples.ts";
import { uniqueVersions } from "./samples/unique-ids.ts";
import type { FoundApplication, Survey } from "./survey.ts";
import { unsetVariables } from "./unset-variables.ts";

export const PROJECT_SCENARIO = "trial.yaml";
const SCHEMA = "scenario.schema.json";
const HEADING = "# Each run keeps what is written here, and infers the rest from the project.";
const EXAMPLE_REQUEST = { post: "/orders", body: { id: "{{id}}" }, rate: 2 };

/** True for a project's saved scenario that leaves something open. */
export function isOpenScenario(text: string): boolean {
  return text.includes(HEADING) || (text.startsWith("# Inferred from") && !/^effects:/m.test(text));
}

const commented = (lines: readonly string[]): string[] =>
  lines.map((line) => `# ${line.replace(/\s*\n\s*/g, " ")}`);
const listed = (key: string, items: readonly unknown[], indent = ""): string[] => [
  `${indent}${key}:`,
  ...items.map((item) => `${indent}  - ${inline(item)}`),
];

/** A list as it was found, or else its candidates as comments. */
function section(key: string, found: unknown, candidates: readonly unknown[]): string[] {
  return listOf(found).length > 0 ? listed(key, listOf(found)) : commented(listed(key, candidates));
}

function applicationLines(
  { files }: Survey,
  { entry, module, origin }: FoundApplication,
): string[] {
  const { env = {}, ...fields } = entry;
  const unset = unsetVariables(files, module.folder, env).filter((name) => !(name in env));
  const values = Object.entries(env).map(([name, value]) => `  ${inline(name)}: ${inline(value)}`);
  const wanted = unset.map((name) => `${name}: ""`);
  const environment =
    values.length > 0
      ? ["env:", ...values, ...commented(wanted).map((line) => `  ${line}`)]
      : commented(wanted.length > 0 ? [`env: { ${wanted.join(", ")} }`] : []);
  const [first, ...rest] = Object.entries(fields).map(([key, value]) => `${key}: ${inline(value)}`);
  const notes = [
    origin,
    ...(module.obstacle === null ? [] : [`It cannot run yet: ${module.obstacle}`]),
  ];
  return [
    ...commented(notes),
    `- ${first}`,
    ...[...rest, ...environment].map((line) => `  ${line}`),
  ].map((line) => `  ${line}`);
}

function httpLines({ files, applications }: Survey, { requests, schemaRegistry }: Json): string[] {
  const samples = findSamples(
    files,
    applications.map(({ module }) => module.folder),
  );
  const candidates = samples.map((sample) => {
    const owner = applications.find(({ module }) => sample.source.startsWith(`${module.folder}/`));
    return requestOf(uniqueVersions(sample)[0] ?? sample, owner?.entry.name, undefined);
  });
  const server = applications
    .slice(1)
    .find(({ entry }) => entry.ports && !applications[0]?.entry.ports);
  const example = { ...EXAMPLE_REQUEST, to: server?.entry.name };
  const examples = listed("requests", candidates.length > 0 ? candidates : [example], "  ");
  const registry = schemaRegistry === undefined ? [] : [`  schemaRegistry: ${schemaRegistry}`];
  if (requests !== undefined)
    return ["http:", ...registry, ...listed("requests", listOf(requests), "  ")];
  return registry.length > 0
    ? ["http:", ...registry, ...commented(examples)]
    : commented(["http:", ...examples]);
}

/** The topics that the project creates. Only a run shows which of them are read. */
function likelyInputs({ files, compose }: Survey): string[] {
  const topics = [...declaredTopics(files, compose).keys()];
  return topics.length > 0 ? topics : ["orders"];
}

/** `found` has the fields that runs have already inferred. */
export function starterText(survey: Survey, found: Json = {}): string {
  const { files, applications, notCovered } = survey;
  const { nemesis, ...basics } = defaultsOf(files.root);
  const gaps = [
    ...listOf(found["missing"]).map((one) => `Missing when this file was written: ${one}`),
    ...notCovered.map((one) => `Not covered: ${one}`),
  ];
  const topics = listOf(found["topics"]);
  return [
    `# yaml-language-server: $schema=${OWN_FOLDER}/${SCHEMA}`,
    HEADING,
    `# Run it with: ${TRIAL_COMMAND} campaign . --seeds 1..10`,
    ...commented(gaps),
    ...Object.entries(basics).map(([key, value]) => `${key}: ${inline(value)}`),
    "\n# A variable in a comment is read by the code, but has no value. To keep a value out of this file,",
    '# write "{{secret .env#NAME}}".',
    "apps:",
    ...applications.flatMap((one) => applicationLines(survey, one)),
    "\n# A run adds the databases and topics that the applications ask for.",
    ...section("services", found["services"] ?? evidentDatabases(survey), [
      { postgres: 17, init: ["./schema.sql"] },
    ]),
    ...(topics.length > 0 ? listed("topics", topics) : ["topics: []"]),
    "\n# Each input needs a unique {{id}}, {{uuid}} or {{integer}}, by which its effects are followed.",
    "# While these are comments, a run tries the project's samples and keeps those that work.",
    ...httpLines(survey, objectOf(found["http"])),
    ...section(
      "producers",
      found["producers"],
      likelyInputs(survey).map((topic) => producerFor(files, topic)),
    ),
    "\n# A run without faults shows what each input causes. The same must then happen under these faults.",
    "effects: learn",
    `nemesis: ${inline(nemesis)}`,
    "",
  ].join("\n");
}

/** Throws UsageError if the folder already has a scenario. `shown` is the folder as the user named it. */
export function refuseToOverwrite(root: string, shown: string): void {
  if (existsSync(join(root, PROJECT_SCENARIO)))
    throw new UsageError(
      `${join(shown, PROJECT_SCENARIO)} exists. Edit that file, or remove it first`,
    );
}

/** Writes the scenario, and the JSON Schema for editors. Throws UsageError. */
export function writeStarter(survey: Survey, found: Json = {}): void {
  const { root } = survey.files;
  const text = starterText(survey, found);
  refuseToOverwrite(root, ".");
  writeOutput(
    join(ownFolder(root), SCHEMA),
    JSON.stringify(scenarioJsonSchema(), null, 2),
    SCENARIO_SCHEMA,
  );
  writeOutput(join(root, PROJECT_SCENARIO), text, NEW_FILE, PROJECT_SCENARIO);
}
