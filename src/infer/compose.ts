/** Reads what a project's Compose files say about its applications, databases and topics. */
import { posix } from "node:path";
import { isDeepStrictEqual, parseEnv } from "node:util";
import { ScenarioError } from "../scenario/scenario-error.ts";
import {
  type ComposeDefinition,
  overrideFileOf,
  readCompose,
} from "../scenario/settings/compose-file.ts";
import { withEnvFile } from "../scenario/settings/env-file.ts";
import { yamlTrees } from "../scenario/settings/tree.ts";
import type { Variables } from "../scenario/settings/variables.ts";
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
 * that cannot be read, and for what `shell` would change. Its values may be secrets, so they are never used.
 */
export function composeServices(
  files: ProjectFiles,
  warn: (text: string) => void,
  shell: Variables = process.env,
): ComposeService[] {
  const services = new Map<string, ComposeService>();
  for (const paths of projectsIn(files)) {
    const inShell = servicesIn(files, paths, shell, () => {});
    for (const service of servicesIn(files, paths, {}, warn)) {
      if (services.has(service.name)) continue;
      services.set(service.name, service);
      const changed = differences(
        service,
        inShell.find(({ name }) => name === service.name) ?? service,
      );
      if (changed.length > 0)
        warn(
          `the shell's variables are not used, but would change ${changed.join(", ")} of ${service.name}`,
        );
    }
  }
  return [...services.values()];
}

/** A Compose file, and the file that overrides it. */
type ProjectPaths = readonly [main: string, ...overrides: string[]];

/** Compose applies an override file to the file with a default name in the same folder. */
function projectsIn(files: ProjectFiles): ProjectPaths[] {
  const paths = files.matching(COMPOSE_FILE).sort((a, b) => a.length - b.length);
  const projects = paths.map((path): ProjectPaths => {
    const beside = (name: string): string => posix.join(posix.dirname(path), name);
    const override = overrideFileOf(posix.basename(path), (name) => paths.includes(beside(name)));
    return override === undefined ? [path] : [path, beside(override)];
  });
  return projects.filter(([path]) => !projects.some(([, override]) => override === path));
}

/** Names what differs, without the values. */
function differences(one: ComposeService, other: ComposeService): string[] {
  const names = Object.keys({ ...one.env, ...other.env });
  return [
    ...names.filter((name) => one.env[name] !== other.env[name]),
    ...(one.image === other.image ? [] : ["the image"]),
    ...(isDeepStrictEqual(one.ports, other.ports) ? [] : ["the ports"]),
  ];
}

function servicesIn(
  files: ProjectFiles,
  paths: ProjectPaths,
  shell: Variables,
  warn: (text: string) => void,
): ComposeService[] {
  const [path] = paths;
  const inProject = (other: string): string =>
    posix.join(posix.dirname(path), other).replace(/\/$/, "");
  try {
    const roots = paths.flatMap((one) => yamlTrees(files.text(one), one).slice(0, 1));
    return readCompose(roots, {
      variables: withEnvFile(files.text(inProject(".env")), shell),
      read: (other) => (files.has(inProject(other)) ? files.text(inProject(other)) : null),
      warn: (line, text) => warn(`${paths.join(" or ")}:${line}: ${text}`),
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
  return {
    name,
    image: service.text("image"),
    folders: [...built, ...mounts.map(({ source }) => source)].map(inProject),
    env: service.environment().values,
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
