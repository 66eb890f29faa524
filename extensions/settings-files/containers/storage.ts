/** Decides whether a broker's logs outlive its container, from its log directories and its volumes. */

import type { FileContents } from "../contents.ts";
import { expanded, variablesIn } from "../topics/shell.ts";
import type { KafkaNode } from "./container.ts";
import { imageOf, KAFKA_LOG_DIR, sampleFileIn } from "./images.ts";

export interface Volume {
  /** The path in the container. */
  readonly target: string;
  readonly isDurable: boolean;
}

/** These mount paths are for settings, keys, scripts and single files. */
const NOT_FOR_DATA =
  /^\/(etc|usr|var\/run)\/|conf|secret|cert|ssl|tls|jmx|script|jaas|key|plugin|agent|init|libs|\.\w+$/;
const FOR_DATA = /data|logs?\b|kafka|kraft|bitnami|^\/[^/]+\/?$/;

export function isInside(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder.replace(/\/+$/, "")}/`);
}

/** Returns null if the directories depend on an unknown image. */
function logDirsOf({ container, settings }: KafkaNode): string[] | null {
  const { command, environment, mounted, unread } = container;
  const stated = settings.get("log.dirs") ?? settings.get("log.dir");
  if (stated !== undefined) {
    const value = expanded(stated.value.replaceAll("$$", "$"), variablesIn(command, environment));
    return value.split(",").map((one) => one.trim());
  }
  if (unread.length > 0 || /log\.dirs?\b/.test(command.value)) return null;
  if (mounted.length > 0) return [KAFKA_LOG_DIR];
  const image = imageOf(container.image);
  if (image === undefined) return null;
  if (!command.value.includes("kafka-server-start")) return [image.logDir];
  const sample = sampleFileIn(command.value);
  if (sample === null) return null;
  return [sample.includes("kraft/") ? "/tmp/kraft-combined-logs" : KAFKA_LOG_DIR];
}

/** Returns the first log directory that is on no durable volume, or null if that cannot be known. */
function exposedDir(node: KafkaNode, volumes: readonly Volume[]): string | null | undefined {
  const innermost = volumes.toSorted((a, b) => b.target.length - a.target.length);
  const dirs = logDirsOf(node);
  const exposed = dirs?.find(
    (dir) => !innermost.find(({ target }) => isInside(dir, target))?.isDurable,
  );
  if (dirs === null || exposed === undefined) return dirs && undefined;
  // The part before a variable may still lead to a volume.
  const [known = "", rest] = exposed.split(/[$`{]/);
  const mayMatch = rest !== undefined && volumes.some(({ target }) => target.startsWith(known));
  return mayMatch || !exposed.startsWith("/") ? null : exposed;
}

function doubtLogDir({ name, line }: KafkaNode, contents: FileContents): void {
  contents.deployment = { ...contents.deployment, isStorageGuessed: true };
  contents.doubtStorage(
    line,
    `the log directory of ${name} is not known, and is taken to be on its volume`,
  );
}

/** `volumes` are those that the broker's container mounts. */
export function addPodStorage(
  node: KafkaNode,
  volumes: readonly Volume[],
  contents: FileContents,
): void {
  const durable = volumes.filter(({ isDurable }) => isDurable);
  const volume = durable.find(isForData) ?? durable[0];
  const exposed = exposedDir(node, volumes);
  if (volume === undefined) contents.setEphemeral(node.line);
  else if (exposed === null) doubtLogDir(node, contents);
  else if (exposed !== undefined) contents.setMissedVolume(node.line, exposed, volume.target);
  else contents.setPersistent();
}

/** Compose restarts a container with its files, so only tmpfs and a missed volume count as ephemeral. */
export function addServiceStorage(
  node: KafkaNode,
  volumes: readonly Volume[],
  contents: FileContents,
): void {
  const volume = volumes.filter(({ isDurable }) => isDurable).find(isForData);
  // An image's anonymous volume hides a mount above it. It passes to the container that replaces this one.
  const anonymous = imageOf(node.container.image)?.volume;
  const isHidden =
    anonymous !== undefined &&
    !volumes.some(({ target }) => isInside(anonymous, target) && isInside(target, anonymous));
  const exposed = exposedDir(
    node,
    isHidden ? [...volumes, { target: anonymous, isDurable: false }] : volumes,
  );
  if (exposed === undefined) {
    contents.setPersistent();
    return;
  }
  const isKept = exposed !== null && anonymous !== undefined && isInside(exposed, anonymous);
  const isInMemory = volumes.some(
    ({ target, isDurable }) => !isDurable && exposed !== null && isInside(exposed, target),
  );
  if (isInMemory && !(isKept && isHidden)) {
    contents.setEphemeral(node.line);
    contents.deployment = { ...contents.deployment, isInMemory };
  } else if (volume === undefined || isKept) {
    const text = `${node.name} has no volume for its logs${exposed ? ` in ${exposed}` : ""}, so docker compose down deletes them. The incidents keep its container`;
    contents.doubtStorage(node.line, text);
  } else if (exposed === null) doubtLogDir(node, contents);
  else contents.setMissedVolume(node.line, exposed, volume.target);
}

function isForData({ target }: Volume): boolean {
  return FOR_DATA.test(target) && !NOT_FOR_DATA.test(target);
}
