/** Derives a cluster's containers from a Compose file, with the settings and scripts that they mount. */
import { type ComposeDefinition, type Mount, readCompose } from "./compose-file.ts";
import { addContainers, type Container } from "./containers.ts";
import { type FileContents, type Neighbors, pathIn } from "./contents.ts";
import { type Entry, readProperties } from "./properties.ts";
import { itemsOf, type Tree } from "./tree.ts";

interface Service extends Container {
  readonly profiles: readonly string[];
}

const REPLICAS_MAX = 1_000;
const BROKER_FILE = /(server|kafka|broker|controller|kraft)[\w.-]*\.properties$/;

export function addCompose(root: Tree, contents: FileContents): void {
  const { variables, neighbors } = contents;
  const services = readCompose([root], {
    variables,
    read: (path) => neighbors.read(path),
    warn: (line, text) => contents.warn(line, text),
  }).map((one) => serviceOf(one, neighbors));
  const active = (variables["COMPOSE_PROFILES"] ?? "").split(",");
  const isStarted = ({ profiles }: Service) =>
    profiles.length === 0 || profiles.some((one) => active.includes(one));
  const isNode = ({ environment }: Service) =>
    environment.some(({ name }) => /^KAFKA_(CFG_)?(ADVERTISED_)?LISTENERS$/.test(name));
  const skipped = services.some((one) => isStarted(one) && isNode(one))
    ? services.filter((one) => !isStarted(one) && isNode(one))
    : [];
  for (const { name, line } of skipped)
    contents.warn(line, `${name} is left out, because its profile is not active`);
  addContainers(
    services.filter((one) => !skipped.includes(one)),
    contents,
  );
}

function serviceOf(service: ComposeDefinition, neighbors: Neighbors): Service {
  const { name, line } = service;
  const unread: string[] = [];
  const parts = [service.field("entrypoint"), service.field("command")];
  const typed = parts
    .flatMap(itemsOf)
    .map((one) => service.expand(one.text))
    .join(" ")
    .trim();
  const { mounted, scripts } = readMounts(service.mounts, typed, unread, neighbors);
  const { entries: environment, missing } = service.environment();
  const count = Number(service.text("deploy", "replicas") || service.text("scale") || 1);
  return {
    name,
    hosts: [name, service.text("hostname"), service.text("container_name")].filter(Boolean),
    line,
    image: service.text("image"),
    isBuilt: service.build !== null,
    command: {
      name: "command",
      value: [typed, ...scripts].join("\n"),
      line: parts.findLast(Boolean)?.line ?? line,
    },
    replicas: Number.isInteger(count) && count >= 0 ? Math.min(count, REPLICAS_MAX) : 1,
    environment,
    mounted,
    unread: [...unread, ...missing.map((path) => `the env_file ${path}`)],
    profiles: itemsOf(service.field("profiles")).flatMap((one) => one.text ?? []),
  };
}

/** Reads a mounted `server.properties`, and the mounted scripts that the command runs. */
function readMounts(
  mounts: readonly Mount[],
  command: string,
  unread: string[],
  neighbors: Neighbors,
) {
  const mounted: Entry[] = [];
  const scripts: string[] = [];
  const used = command.match(/[\w./-]+\.(sh|properties)\b/g) ?? [];
  for (const { source: path, target, line } of mounts) {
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
      const text = neighbors.read(file);
      if (text === null) unread.push(`the mounted file ${file.replace(/^(\.\/)+/, "")}`);
      else if (isScript) scripts.push(text);
      else mounted.push(...readProperties(text).map((one) => ({ ...one, line })));
    }
  }
  return { mounted, scripts };
}
