/** Reads what a project's Compose files say about its applications, databases and topics. */
import { posix } from "node:path";
import { parseEnv } from "node:util";
import { parseDocument } from "yaml";
import { interpolate, type Variables } from "../scenario/settings/variables.ts";
import { type Json, listOf, objectOf, type ProjectFiles } from "./project-files.ts";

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

/** If several files define a service, the one nearest to the root wins. */
export function composeServices(files: ProjectFiles): ComposeService[] {
  const services = new Map<string, ComposeService>();
  for (const path of files.matching(COMPOSE_FILE).sort((a, b) => a.length - b.length)) {
    const folder = posix.dirname(path);
    const document = parseDocument(files.text(path), { merge: true });
    if (document.errors.length > 0) continue;
    const variables = envFile(files, posix.join(folder, ".env"));
    for (const [name, fields] of Object.entries(objectOf(objectOf(document.toJS())["services"]))) {
      if (!services.has(name))
        services.set(name, serviceOf(name, objectOf(fields), { files, folder, variables }));
    }
  }
  return [...services.values()];
}

interface Source {
  readonly files: ProjectFiles;
  readonly folder: string;
  readonly variables: Variables;
}

function serviceOf(
  name: string,
  fields: Json,
  { files, folder, variables }: Source,
): ComposeService {
  const text = (value: unknown): string =>
    interpolate(String(value ?? ""), variables, "compose").text;
  const inProject = (...parts: string[]): string => posix.join(folder, ...parts).replace(/\/$/, "");
  const { build, environment } = fields;
  const { context = ".", dockerfile = "Dockerfile" } =
    typeof build === "string" ? { context: build } : objectOf(build);
  const built =
    build === undefined
      ? []
      : [posix.dirname(inProject(text(context), text(dockerfile))), inProject(text(context))];
  const mounts = listOf(fields["volumes"]).map((volume) => {
    const { source, target } = objectOf(volume);
    const [from = "", to = ""] =
      typeof volume === "string" ? text(volume).split(":") : [text(source), text(target)];
    return { from: inProject(from), to };
  });
  const pairs = Array.isArray(environment)
    ? environment.map((line) => text(line).split(/=(.*)/s, 2))
    : Object.entries(objectOf(environment)).flatMap(([key, value]) =>
        value === null ? [] : [[key, text(value)]],
      );
  const fromFiles = listOf(fields["env_file"]).map((one) =>
    envFile(files, inProject(text(objectOf(one)["path"] ?? one))),
  );
  const ports = listOf(fields["ports"]).map((port): [number, number] => {
    const { published, target } = objectOf(port);
    const numbers =
      typeof port === "object" ? [text(published), text(target)] : text(port).split(":");
    return [Number.parseInt(numbers.at(-2) ?? "", 10), Number.parseInt(numbers.at(-1) ?? "", 10)];
  });
  return {
    name,
    image: text(fields["image"]),
    folders: [...built, ...mounts.map(({ from }) => from)],
    env: Object.assign(
      {},
      ...fromFiles,
      Object.fromEntries(pairs.filter((pair) => pair.length === 2)),
    ),
    ports: new Map(ports),
    initScripts: mounts
      .filter(({ to }) => to.startsWith(INIT_FOLDER))
      .flatMap(({ from }) => (files.has(from) ? [from] : files.matching(/./, from)))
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
