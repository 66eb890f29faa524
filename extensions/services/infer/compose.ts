/** Reads what a project's Compose files say about its applications, databases and topics. */

import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { AddressFields } from "../../../src/scenario/applications/address-schema.ts";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { type ComposeDefinition, isActive } from "../../settings-files/containers/compose-file.ts";
import { withEnvFile } from "../../settings-files/containers/env-file.ts";
import type { Variables } from "../../settings-files/text/variables.ts";
import { argumentsOf, commandIn } from "../secrets/compose-command.ts";
import {
  type ComposeProject,
  type Files,
  listedProject,
  pathIn,
  projectAt,
  readProject,
} from "../secrets/compose-project.ts";
import type { NamedValue } from "../secrets/named-values.ts";
import { type Copy, imageOf } from "./dockerfile.ts";
import type { ProjectFiles } from "./project-files.ts";

export type Environment = { readonly [name: string]: string };

export interface Build {
  /** The folder of its Dockerfile, and then its context. */
  readonly folders: readonly string[];
  /** The image that it builds on. */
  readonly base: string;
  readonly command: readonly string[];
  /** What the Dockerfile copies, and then what Compose mounts. */
  readonly copies: readonly Copy[];
  /** True if Compose replaces the Dockerfile's command or entry point. */
  readonly isOverridden: boolean;
}

export interface ComposeService {
  readonly name: string;
  /** The first Compose file of its project. */
  readonly file: string;
  /** The file by which a reference names its project. */
  readonly origin: string;
  /** False if none of its profiles is in COMPOSE_PROFILES. */
  readonly isActive: boolean;
  readonly image: string;
  /** Null if it runs an existing image. */
  readonly build: Build | null;
  /** The words of its own `entrypoint` and `command`. */
  readonly words: readonly NamedValue[];
  readonly hostNames: readonly string[];
  readonly replicas: number;
  /** The conditions of `depends_on`, by service. */
  readonly conditions: ReadonlyMap<string, string>;
  /** Empty if none is stated. */
  readonly restartPolicy: string;
  /** The folders that it is built from or mounts, the most specific first. */
  readonly folders: readonly string[];
  readonly env: Environment;
  /** The Compose and environment files that its project read. */
  readonly sources: readonly string[];
  /** Container ports by published port. */
  readonly ports: ReadonlyMap<number, number>;
  /** The SQL files that a database image runs at its first start. */
  readonly initScripts: readonly string[];
}

const COMPOSE_FILE = /(^|\/)(docker-)?compose[\w.-]*\.ya?ml$/;
const INIT_FOLDER = "/docker-entrypoint-initdb.d";

export function envFile(files: ProjectFiles, path: string): Environment {
  return withEnvFile(files.text(path), {}) as Environment;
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
  for (const project of projectsIn(files, warn)) {
    const inShell = servicesIn(files, project, shell, () => {});
    for (const service of servicesIn(files, project, {}, warn)) {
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

/**
 * Compose applies an override file to the file with a default name in the same folder, unless
 * COMPOSE_FILE lists the files.
 */
function projectsIn(files: ProjectFiles, warn: (text: string) => void): ComposeProject[] {
  const found = files.matching(COMPOSE_FILE).map((path) => projectAt(files, path));
  const listed = files.matching(/(^|\/)\.env$/).flatMap((path) => listedProject(files, path, warn));
  const taken = [
    ...listed.flatMap((one) => one.paths),
    ...found.flatMap((one) => one.paths.slice(1)),
  ];
  // A listed project comes before every other one of its folder.
  const rank = (one: ComposeProject): number =>
    (listed.includes(one) ? posix.join(one.folder, "compose") : one.paths[0]).length;
  return [...listed, ...found.filter((one) => !taken.includes(one.paths[0]))].sort(
    (a, b) => rank(a) - rank(b),
  );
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
  project: ComposeProject,
  shell: Variables,
  warn: (text: string) => void,
): ComposeService[] {
  const { origin, paths } = project;
  const [path] = paths;
  const inProject = (other: string): string => pathIn(project, other);
  const place = paths.join(" or ");
  const unset = new Set<string>();
  const sources: string[] = [];
  const text = (file: string): string => {
    sources.push(file);
    return files.text(file);
  };
  const watched: Files = { root: files.root, has: (file) => files.has(file), text };
  try {
    const { services: defined, variables } = readProject(watched, project, shell, {
      warn: (line, text) => warn(`${place}:${line}: ${text}`),
      onUnset: (name) => unset.add(name),
    });
    const services = defined.map((one): ComposeService => {
      const { values: env, missing } = one.environment();
      for (const file of missing) warn(`${place}: the env_file ${file} of ${one.name} is not read`);
      return {
        ...serviceOf(one, files, inProject),
        file: path,
        origin,
        isActive: isActive(one.profiles, variables),
        env,
        sources,
      };
    });
    if (unset.size > 0)
      warn(`${place}: these variables are empty unless .env sets them: ${[...unset].join(", ")}`);
    return services;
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
): Omit<ComposeService, "file" | "origin" | "isActive" | "env" | "sources"> {
  const { name, build, mounts, ports, hostNames, replicas, restartPolicy } = service;
  const built = build === null ? [] : [posix.dirname(build.dockerfile), build.context];
  const entrypoint = commandIn(service, "entrypoint");
  const command = commandIn(service, "command");
  const target = service.text("build", "target");
  const dockerfile = build === null ? "" : files.text(inProject(build.dockerfile));
  const image = imageOf(dockerfile, { target, entrypoint, command });
  return {
    name,
    image: service.text("image"),
    build: build && {
      ...image,
      copies: [
        ...image.copies.map((copy) => ({
          ...copy,
          source: posix.join(build.context, copy.source),
        })),
        ...mounts,
      ].map((copy) => ({ ...copy, source: inProject(copy.source) })),
      folders: built.map(inProject),
      isOverridden: (entrypoint ?? command) !== undefined,
    },
    words: argumentsOf(service),
    hostNames,
    replicas,
    conditions: service.conditions,
    restartPolicy,
    folders: [...built, ...mounts.map(({ source }) => source)].map(inProject),
    ports,
    initScripts: mounts
      .filter(({ target }) => target.startsWith(INIT_FOLDER))
      .map(({ source }) => inProject(source))
      .flatMap((path) => (files.has(path) ? [path] : files.matching(/./, path)))
      .filter((path) => path.endsWith(".sql")),
  };
}

/** The addresses of a service whose entry in the scenario has this name. */
export function addressesOf(service: ComposeService, name: string): AddressFields {
  const aliases = service.hostNames.filter((host) => host !== name && /^[\w.-]+$/.test(host));
  const ports = [...service.ports].flatMap((pair) =>
    pair.every((port) => port > 0) ? pair.join(":") : [],
  );
  return { ...(aliases.length > 0 && { aliases }), ...(ports.length > 0 && { ports }) };
}

export const squashed = (name: string): string => name.toLowerCase().replace(/[^a-z0-9]/g, "");

/**
 * Finds the service that runs a module: by its folder, or else by its name. Within one Compose
 * project, it prefers the active services.
 */
export function serviceOfModule(
  services: readonly ComposeService[],
  folder: string,
  name: string,
): ComposeService | undefined {
  const isNamed = (service: ComposeService): boolean => squashed(service.name) === squashed(name);
  const inFolder = services
    .filter(({ folders }) => folders.includes(folder))
    .filter(
      (one, _, all) =>
        one.isActive || !all.some((other) => other.isActive && other.file === one.file),
    );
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
    for (const line of files
      .text(path)
      .replaceAll("\\\n", " ")
      .split(/\n|&&|;/)) {
      const [, name] = /--topic[ =]+["']?(\w[\w.-]*)(?![\w.${-])/.exec(line) ?? [];
      const [, partitions] = /--partitions[ =](\d+)/.exec(line) ?? [];
      if (name !== undefined && (partitions !== undefined || line.includes("--create")))
        topics.set(name, Number(partitions ?? topics.get(name) ?? 1));
    }
  }
  // Instructions may have mistakes, and variables may be empty.
  const isValid = ([name, partitions]: [string, number]): boolean =>
    /^(?!__)\w[\w.-]{0,248}$/.test(name) && Number.isInteger(partitions) && partitions > 0;
  return new Map([...topics].filter(isValid));
}
