/** Derives a cluster's containers from a Compose file, with the settings and scripts that they mount. */

import { type FileContents, pathIn } from "../contents.ts";
import { brokersOf } from "../node-settings.ts";
import { type Entry, readProperties } from "../text/properties.ts";
import { at, fieldsOf, itemsOf, type Tree, textAt } from "../text/tree.ts";
import { ANYTHING } from "../unknown.ts";
import { type ComposeDefinition, isActive, type Mount, readCompose } from "./compose-file.ts";
import type { Container } from "./container.ts";
import { addContainers, rolesOf } from "./containers.ts";
import { ZOOKEEPER_FILES } from "./ensemble.ts";
import { ZOOKEEPER_IMAGE } from "./images.ts";
import { addServiceStorage, type Volume } from "./storage.ts";

interface Service extends Container {
  readonly profiles: readonly string[];
  readonly volumes: readonly Volume[];
}

const REPLICAS_MAX = 1_000;
const BROKER_FILE = /(server|kafka|broker|controller|kraft)[\w.-]*\.properties$/;

/** Merges the files of one project, like Compose's repeated `-f`. */
export function addCompose(roots: readonly Tree[], contents: FileContents): void {
  const { variables, neighbors } = contents;
  const inMemory = roots
    .flatMap((root) => fieldsOf(at(root, "volumes")))
    .flatMap(([name, volume]) => (textAt(volume, "driver_opts", "type") === "tmpfs" ? name : []));
  const services = readCompose(roots, {
    variables,
    read: (path) => neighbors.read(path),
    warn: (line, text) =>
      contents.unknown(ANYTHING, line, `${text}. Audit the output of docker compose config`),
    include: (path, text) => contents.include(path, text),
    folderName: neighbors.folderName,
  }).map((one) => serviceOf(one, inMemory, contents));
  for (const node of brokersOf(addContainers(started(services, contents), contents)))
    addServiceStorage(node, node.container.volumes, contents);
}

/** Leaves out the services of inactive profiles, unless they have the only brokers. */
function started(services: readonly Service[], contents: FileContents): readonly Service[] {
  const isStarted = ({ profiles }: Service) => isActive(profiles, contents.variables);
  const brokers = services.filter((one) => rolesOf(one).includes("broker"));
  if (!brokers.some(isStarted)) {
    const text =
      "no broker is in an active profile, so all profiles are read. Choose with COMPOSE_PROFILES";
    if (brokers[0] !== undefined) contents.unknown(ANYTHING, brokers[0].line, text);
    return services;
  }
  for (const one of services.filter((service) => !isStarted(service))) {
    if (rolesOf(one).length === 0 && !one.command.value.includes("--create")) continue;
    const text = `${one.name} is left out, because its profile is not active. Set COMPOSE_PROFILES=${one.profiles[0]} to include it`;
    contents.remark(one.line, text, "as-in-kafka");
  }
  return services
    .filter((service) => isStarted(service) || rolesOf(service).length > 0)
    .map((service) => (isStarted(service) ? service : { ...service, replicas: 0 }));
}

function serviceOf(
  service: ComposeDefinition,
  inMemory: readonly string[],
  contents: FileContents,
): Service {
  const { name, line } = service;
  const unread: string[] = [];
  const parts = [service.field("entrypoint"), service.field("command")];
  const typed = parts
    .flatMap(itemsOf)
    .map((one) => service.expand(one.text))
    .join(" ")
    .trim();
  const { mounted, scripts } = readMounts(service.mounts, typed, unread, contents);
  const size = at(service.field("deploy"), "replicas") ?? service.field("scale");
  if (size !== undefined && !/^\d+$/.test(service.expand(size.text)))
    unread.push("the number of replicas");
  const { entries: environment, missing } = service.environment();
  const tmpfs = service.tmpfsTargets(inMemory);
  return {
    name,
    unit: "service",
    hosts: [name, service.text("hostname"), service.text("container_name")].filter(Boolean),
    line,
    image: service.text("image"),
    isBuilt: service.build !== null,
    command: {
      name: "command",
      value: [typed, ...scripts.values()].join("\n"),
      line: parts.findLast(Boolean)?.line ?? line,
    },
    scripts: [...scripts.keys()],
    replicas: Math.min(service.replicas, REPLICAS_MAX),
    environment,
    mounted,
    zooKeeperFile: readZooKeeperFile(service, contents),
    unread: [...unread, ...missing.map((path) => `the env_file ${path}`)],
    profiles: service.profiles,
    volumes: [...service.volumeTargets, ...tmpfs].map((target) => ({
      target,
      isDurable: !tmpfs.includes(target),
    })),
  };
}

/** The file may be mounted itself, or be in a folder that is mounted as a ZooKeeper image's configuration. */
function readZooKeeperFile(
  service: ComposeDefinition,
  contents: FileContents,
): Container["zooKeeperFile"] {
  const { mounts } = service;
  const { neighbors } = contents;
  const folders = ZOOKEEPER_IMAGE.test(service.text("image"))
    ? mounts.filter(({ target }) => /\/(conf|config|etc\/kafka)\/?$/.test(target))
    : [];
  const path =
    mounts.find(({ target }) => ZOOKEEPER_FILES.some((name) => target.endsWith(`/${name}`)))
      ?.source ??
    folders
      .flatMap(({ source }) =>
        ZOOKEEPER_FILES.map((name) => `${source.replace(/\/$/, "")}/${name}`),
      )
      .find((candidate) => neighbors.read(candidate) !== null);
  if (path === undefined) return undefined;
  const text = neighbors.read(path);
  return text === null ? null : readProperties(text, contents.include(path, text) + 1);
}

/** Reads a mounted `server.properties`, and the mounted scripts that the command runs. */
function readMounts(
  mounts: readonly Mount[],
  command: string,
  unread: string[],
  contents: FileContents,
) {
  const mounted: Entry[] = [];
  const scripts = new Map<string, string>();
  const used = command.match(/[\w./-]+\.(sh|properties)\b/g) ?? [];
  for (const { source: path, target } of mounts) {
    const inside = used.filter((one) => one.startsWith(`${target.replace(/\/$/, "")}/`));
    const isConfig = /\/(mnt\/shared\/config|kafka[\w.-]*\/config)\/?$/.test(target);
    const files = [
      ...(/\.(sh|properties)$/.test(target) ? [path] : []),
      ...inside.map((one) => pathIn(path, one.slice(target.length).replace(/^\//, ""))),
      ...(isConfig ? [pathIn(path, "server.properties")] : []),
    ];
    for (const file of files) {
      const inContainer = file === path ? target : file;
      const isScript = inContainer.endsWith(".sh");
      const name = inContainer.replace(/.*\//, "");
      if (
        isScript
          ? !command.includes(name)
          : !BROKER_FILE.test(name) || /log4j|client|connect|rest/.test(name)
      )
        continue;
      const text = contents.neighbors.read(file);
      if (text === null) unread.push(`the mounted file ${file.replace(/^(\.\/)+/, "")}`);
      else if (isScript) {
        scripts.set(name, text);
        contents.include(file, text);
      } else mounted.push(...readProperties(text, contents.include(file, text) + 1));
    }
  }
  return { mounted, scripts };
}
