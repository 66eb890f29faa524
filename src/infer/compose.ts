/** Reads what a project's Compose files say about its applications, databases and topics. */
import { posix } from "node:path";
import { parseEnv } from "node:util";
import { ScenarioError } from "../scenario/scenario-error.ts";
import { type ComposeDefinition, readCompose } from "../scenario/settings/compose-file.ts";
import { yamlTrees } from "../scenario/settings/tree.ts";
import type { ProjectFiles } from "./project-files.ts";

export type Environment = { readonly [name: string]: string };

export interface ComposeService {
  readonly name: string;
  readonly image: string;
  /** The folders that it is built from or mounts, the most specific first. */
  readonly folders: readonly string[];
  readonly env: Environment;
  /** Container ports by published port. */
  readonly ports: ReadonlyMap<number, number>;
  /** The SQL files that a database image runs at its first start. */
  readonly initScripts: readonly string[];
}

const COMPOSE_FILE = /(^|\/)(docker-)?compose[\w.-]*\.ya?ml$/;
const INIT_FOLDER = "/docker-entrypoint-initdb.d";

export function envFile(files: ProjectFiles, path: string): Environment {
  return parseEnv(files.text(path)) as Environment;
}

/**
 * If several files define a service, the one nearest to the root wins. `warn` is called for each part
 * that cannot be read.
 */
export function composeServices(
  files: ProjectFiles,
  warn: (text: string) => void,
): ComposeService[] {
  const services = new Map<string, ComposeService>();
  for (const path of files.matching(COMPOSE_FILE).sort((a, b) => a.length - b.length)) {
    for (const service of servicesIn(files, path, warn)) {
      if (!services.has(service.name)) services.set(service.name, service);
    }
  }
  return [...services.values()];
}

function servicesIn(
  files: ProjectFiles,
  path: string,
  warn: (text: string) => void,
): ComposeService[] {
  const inProject = (other: string): string =>
    posix.join(posix.dirname(path), other).replace(/\/$/, "");
  try {
    const [root] = yamlTrees(files.text(path), path);
    if (root === undefined) return [];
    return readCompose(root, {
      variables: envFile(files, inProject(".env")),
      read: (other) => (files.has(inProject(other)) ? files.text(inProject(other)) : null),
      // These values are passed on as written, because a password may contain a dollar sign.
      parseEnv: (text) =>
        Object.entries(parseEnv(text)).map(([name, value = ""]) => ({
          name,
          value: value.split("$").join("$$"),
        })),
      warn: (line, text) => warn(`${path}:${line}: ${text}`),
    }).map((one) => serviceOf(one, files, inProject));
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    warn(`${path} is not read: ${error.message.split("\n")[0]}`);
    return [];
  }
}

function serviceOf(
  service: ComposeDefinition,
  files: ProjectFiles,
  inProject: (path: string) => string,
): ComposeService {
  const { name, build, mounts, ports } = service;
  const built = build === null ? [] : [posix.dirname(build.dockerfile), build.context];
  const variables = service
    .environment()
    .entries.map(({ name, value, isUnset }) => [name, isUnset ? service.expand(value) : value]);
  return {
    name,
    image: service.text("image"),
    folders: [...built, ...mounts.map(({ source }) => source)].map(inProject),
    env: Object.fromEntries(variables),
    ports,
    initScripts: mounts
      .filter(({ target }) => target.startsWith(INIT_FOLDER))
      .map(({ source }) => inProject(source))
      .flatMap((path) => (files.has(path) ? [path] : files.matching(/./, path)))
      .filter((path) => path.endsWith(".sql")),
  };
}

/** Finds the service that runs a module: by its folder, or else by its name. */
export function serviceOfModule(
  services: readonly ComposeService[],
  folder: string,
  name: string,
): ComposeService | undefined {
  const squashed = (text: string): string => text.toLowerCase().replace(/[^a-z0-9]/g, "");
  const isNamed = (service: ComposeService): boolean => squashed(service.name) === squashed(name);
  const inFolder = services.filter(({ folders }) => folders.includes(folder));
  const isInfrastructure = ({ image, folders }: ComposeService): boolean =>
    folders.length === 0 && /kafka|redpanda|postgres|redis|mongo|mysql|maria/.test(image);
  return (
    inFolder.find(isNamed) ??
    inFolder[0] ??
    services.find((one) => isNamed(one) && !isInfrastructure(one))
  );
}

/** The partition counts of the topics that the project's Compose files, scripts and README create. */
export function declaredTopics(
  files: ProjectFiles,
  services: readonly ComposeService[],
): Map<string, number> {
  const topics = new Map<string, number>();
  for (const entry of services.flatMap(({ env }) => env["KAFKA_CREATE_TOPICS"]?.split(",") ?? [])) {
    const [name = "", partitions = "1"] = entry.trim().split(":");
    topics.set(name, Number(partitions));
  }
  for (const path of files.matching(/\.(ya?ml|sh|md)$|Makefile$/)) {
    for (const line of files.text(path).replaceAll("\\\n", " ").split("\n")) {
      const [, name] = /--topic[ =]["']?([\w.-]+)/.exec(line) ?? [];
      const [, partitions] = /--partitions[ =](\d+)/.exec(line) ?? [];
      if (name !== undefined && partitions !== undefined) topics.set(name, Number(partitions));
    }
  }
  return topics;
}
