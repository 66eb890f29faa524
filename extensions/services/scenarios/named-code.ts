/** The code that a scenario's applications, checks, clients, databases and schemas run. */

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  type CodeSource,
  fileCode,
  type NamedCode,
} from "../../../src/campaign/code/named-code.ts";
import type { WrittenScenario } from "../../../src/campaign/extension.ts";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import { findScenario, isPath, placeOfFile, readText } from "../../../src/campaign/library.ts";
import { posixWord } from "../../../src/campaign/shell-word.ts";
import { isCredentialName } from "../../../src/scenario/applications/secret-references.ts";
import { kindOfService } from "../../../src/scenario/applications/services-schema.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { isOpenScenario, PROJECT_SCENARIO } from "../infer/starter.ts";
import { buildToolOf } from "../jvm/build-tools.ts";
import { MODULE, scenarioOfModule } from "./find-scenario.ts";
import { withPaths } from "./prepare-file.ts";

export const CODE_FIELDS = [
  "apps",
  "checks",
  "clients",
  "services",
  "producers.keySchema",
  "producers.valueSchema",
];

type Settings = { readonly [name: string]: unknown };

interface Program {
  readonly module?: string | undefined;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[];
  readonly env?: Settings | undefined;
  readonly envFile?: string | readonly string[] | undefined;
}

export function servicesCodeIn({ scenario }: CodeSource): NamedCode[] {
  if (scenario === undefined) return [];
  const { apps, checks, clients, services, producers } = scenario;
  // The libraries for Avro and Protobuf generate JavaScript from a schema.
  const schemas = producers.flatMap(({ keySchema, valueSchema }) => [keySchema, valueSchema]);
  return [
    ...apps.flatMap((app) => programCode("application", app)),
    // A check has a machine of its own, so the trial would be another one without it.
    ...checks.map((path) => fileCode("check", path)),
    ...(clients === undefined ? [] : clientCode(clients)),
    ...services.flatMap(serviceCode),
    ...named("encoder generated from", schemas),
  ];
}

function named(kind: string, names: readonly (string | undefined)[]): NamedCode[] {
  return names.flatMap((name) => (name === undefined ? [] : [{ kind, name }]));
}

function programCode(kind: string, program: Program): NamedCode[] {
  const { module = ".", command, args = [], env, envFile = [] } = program;
  const line = [...(command ?? [module]), ...args].map(posixWord).join(" ");
  const variables = [envFile].flat().map((file) => `the variables in ${file}`);
  const name = command === undefined ? line : `${line} in ${module}`;
  const whole = withSettings(name, [...variables, ...assignments(env)]);
  return [
    ...named("build in", [command === undefined && buildToolOf(module) ? module : undefined]),
    { kind, name: whole, path: whole === posixWord(module) ? module : undefined },
  ];
}

function clientCode(clients: NonNullable<Scenario["clients"]>): NamedCode[] {
  const { library, version, patch, producer, consumer } = clients;
  const name = withSettings([library, version].join(" ").trim(), assignments(clients.env));
  const isRelease = library === "java" && assignments(clients.env).length === 0;
  return [
    ...(library === undefined
      ? programCode("driver", clients)
      : [{ kind: "client library", name, isRelease }]),
    ...named("clients with the option", [producer, consumer].flatMap(assignments)),
    ...named("patch", [patch]),
  ];
}

function serviceCode(service: Scenario["services"][number]): NamedCode[] {
  const kind = kindOfService(service);
  const name = withSettings(`${kind} ${service[kind]}`, assignments(service.config));
  return [{ kind: "database", name }, ...named("SQL script", service.init ?? [])];
}

/** All are shown, because each program has its own ones that load code, such as `NODE_OPTIONS`. */
function assignments(settings: Settings = {}): string[] {
  return Object.entries(settings).map(([name, value]) => {
    const shown = posixWord(String(value).replace(/(:\/\/[^\s:/@]*:)[^\s/@]+@/g, "$1<hidden>@"));
    return `${name}=${isCredentialName(name) ? "<hidden>" : shown}`;
  });
}

function withSettings(name: string, settings: readonly string[]): string {
  return settings.length === 0 ? name : `${name}, with ${settings.join(" ")}`;
}

/** Accepts the same arguments as `findScenario`. Inference builds and starts a project, so that is code. */
export function readWritten(argument: string, cwd: string): WrittenScenario {
  const path = placeOfFile(argument, cwd);
  const project = (folder: string) => named("builds and programs of the project", [folder]);
  if (MODULE.test(argument)) return { file: parsed(scenarioOfModule(path), path), code: [] };
  if (isPath(argument) && isFolder(path)) {
    const own = join(path, PROJECT_SCENARIO);
    const text = existsSync(own) ? readText(own, own, "scenario file") : "{}";
    return { file: parsed(text, own), code: project(path) };
  }
  const { text, file, isShipped } = findScenario(argument, cwd);
  const code = isOpenScenario(text) ? project(dirname(path)) : [];
  return { file: { ...parsed(text, file), isShipped }, code };
}

function parsed(text: string, name: string): WrittenScenario["file"] {
  return withPaths(parseScenarioFile(text, name), false);
}
