/** Keeps the effect of the settings that an upgrade's new release no longer reads. */
import type { Properties } from "../../../src/scenario/rollout/files.ts";
import type { EditedFile } from "./edited-file.ts";

interface Removal {
  /** The major release that removed the settings. */
  readonly major: number;
  readonly names: readonly string[];
  /** The settings with the same effect. The old release prefers them too, if the file has them. */
  successors(file: Properties): { readonly [name: string]: string | undefined };
}

const DEFAULT_PORT = "9092";

function renamed(major: number, name: string, ...successors: string[]): Removal {
  return {
    major,
    names: [name],
    successors: (file) => Object.fromEntries(successors.map((key) => [key, file[name]])),
  };
}

/** Follows `listeners` and `advertisedListeners` in the KafkaConfig of 2.8. */
function listenersOf(file: Properties): ReturnType<Removal["successors"]> {
  const { "host.name": host = "", port = DEFAULT_PORT } = file;
  const isAdvertised = "advertised.host.name" in file || "advertised.port" in file;
  const advertised = `${file["advertised.host.name"] ?? host}:${file["advertised.port"] ?? port}`;
  return {
    listeners: host === "" && port === DEFAULT_PORT ? undefined : `PLAINTEXT://${host}:${port}`,
    "advertised.listeners": isAdvertised ? `PLAINTEXT://${advertised}` : undefined,
  };
}

const REMOVALS: readonly Removal[] = [
  {
    major: 3,
    names: ["host.name", "port", "advertised.host.name", "advertised.port"],
    successors: listenersOf,
  },
  renamed(4, "delegation.token.master.key", "delegation.token.secret.key"),
  renamed(
    4,
    "log.message.timestamp.difference.max.ms",
    "log.message.timestamp.before.max.ms",
    "log.message.timestamp.after.max.ms",
  ),
];

/** Edits a file that is written for the release `from`, so that it means the same to the release `to`. */
export function replaceRemoved(file: EditedFile, from: string, to: string): void {
  const { properties } = file;
  for (const { major, names, successors } of REMOVALS) {
    if (Number.parseInt(from, 10) >= major || Number.parseInt(to, 10) < major) continue;
    const written = names.filter((name) => name in properties);
    const reason = `Kafka ${to} no longer reads ${written.join(", ")}`;
    for (const [name, value] of Object.entries(successors(properties)))
      if (value !== undefined && !(name in properties)) file.set(name, value, reason);
    for (const name of written) delete properties[name];
  }
}
