/** `kafka-configs`: describes and alters topic and broker configs. */
import type { KafkaClient } from "../client/client.ts";
import { alterConfigs, BROKER, describeConfigs, describeTopics, TOPIC } from "../client/topics.ts";
import {
  type Connecting,
  connecting,
  oneAction,
  readProperties,
  type Terminal,
  ToolError,
  tool,
  withClient,
} from "./tool.ts";

interface Options extends Connecting {
  readonly entityType?: string;
  readonly entityName?: string;
  readonly entityDefault?: true;
  readonly topic?: string;
  readonly broker?: string;
  readonly brokerDefaults?: true;
  readonly all?: true;
  readonly addConfig?: string;
  readonly addConfigFile?: string;
  readonly deleteConfig?: string;
}

/** Names of the `configSource` values, by number. */
const SOURCES = [
  "UNKNOWN",
  "DYNAMIC_TOPIC_CONFIG",
  "DYNAMIC_BROKER_CONFIG",
  "DYNAMIC_DEFAULT_BROKER_CONFIG",
  "STATIC_BROKER_CONFIG",
  "DEFAULT_CONFIG",
  "DYNAMIC_BROKER_LOGGER_CONFIG",
];

interface Entity {
  readonly type: "topics" | "brokers";
  /** Null for all entities, or an empty string for the cluster-wide broker default. */
  readonly name: string | null;
}

export const configs = tool<Options>(
  "configs",
  "describe and alter topic and broker configs",
  (command) =>
    connecting(command)
      .option("--describe", "show dynamic configs")
      .option("--all", "with --describe: also show static and default configs")
      .option("--alter", "alter configs")
      .option(
        "--add-config <pairs>",
        "comma-separated key=value pairs; write [a,b] for a value that contains commas",
      )
      .option("--add-config-file <file>", "a properties file of configs to add")
      .option("--delete-config <keys>", "comma-separated configs to remove")
      .option("--entity-type <type>", "topics or brokers")
      .option("--entity-name <name>", "topic name or broker ID")
      .option("--entity-default", "the default for all brokers")
      .option("--topic <name>", "short for --entity-type topics --entity-name")
      .option("--broker <id>", "short for --entity-type brokers --entity-name")
      .option("--broker-defaults", "short for --entity-type brokers --entity-default"),
  async (options, terminal) => {
    const action = oneAction({ ...options }, ["describe", "alter"]);
    const entity = readEntity(options);
    await withClient(options, terminal, (client) =>
      action === "describe"
        ? describe(client, entity, options.all === true, terminal)
        : alter(client, entity, options, terminal),
    );
    return 0;
  },
);

function readEntity(options: Options): Entity {
  if (options.topic !== undefined) return { type: "topics", name: options.topic };
  if (options.broker !== undefined) return { type: "brokers", name: options.broker };
  if (options.brokerDefaults) return { type: "brokers", name: "" };
  const { entityType: type, entityName, entityDefault } = options;
  if (type !== "topics" && type !== "brokers") {
    throw new ToolError(`--entity-type: expected topics or brokers, found ${type ?? "nothing"}`);
  }
  if (entityDefault && type === "topics") throw new ToolError("topics have no default entity");
  return { type, name: entityDefault ? "" : (entityName ?? null) };
}

async function describe(
  client: KafkaClient,
  { type, name }: Entity,
  all: boolean,
  { out }: Terminal,
): Promise<void> {
  const names = name === null ? await everyName(client, type) : [name];
  const own = type === "topics" ? [1] : [2];
  for (const one of names) {
    const isDefault = type === "brokers" && one === "";
    const known = isDefault
      ? new Map()
      : await describeConfigs(client, type === "topics" ? TOPIC : BROKER, [one]);
    out(
      isDefault
        ? `Default configs for ${type} in the cluster are:\n`
        : `${all ? "All" : "Dynamic"} configs for ${type.slice(0, -1)} ${one} are:\n`,
    );
    const entries = [...(known.get(one) ?? [])].sort((a, b) => (a.name < b.name ? -1 : 1));
    for (const entry of entries) {
      if (!all && !own.includes(entry.source)) continue;
      const synonyms = entry.synonyms.map(
        (synonym: { name: string; value: string | null; source: number }) =>
          `${SOURCES[synonym.source] ?? SOURCES[0]}:${synonym.name}=${synonym.value}`,
      );
      const value = `${entry.name}=${entry.value} sensitive=${entry.isSensitive}`;
      out(`  ${value} synonyms={${synonyms.join(", ")}}\n`);
    }
  }
}

async function everyName(client: KafkaClient, type: Entity["type"]): Promise<string[]> {
  if (type === "topics") return (await describeTopics(client, null)).map(({ name }) => name);
  const { brokers } = await client.metadata([]);
  return [...brokers.map(({ nodeId }) => `${nodeId}`), ""];
}

async function alter(
  client: KafkaClient,
  { type, name }: Entity,
  options: Options,
  terminal: Terminal,
): Promise<void> {
  const { out } = terminal;
  if (name === null) throw new ToolError('Missing required argument "[entity-name]"');
  const added = new Map([
    ...readProperties(options.addConfigFile, terminal),
    ...readAdded(options.addConfig ?? ""),
  ]);
  const deleted = (options.deleteConfig ?? "").split(",").filter((key) => key.trim() !== "");
  if (added.size + deleted.length === 0) {
    throw new ToolError("At least one of --add-config or --delete-config must be specified");
  }
  const changes = new Map<string, string | null>(added);
  for (const key of deleted) changes.set(key.trim(), null);
  await alterConfigs(client, type === "topics" ? TOPIC : BROKER, name, changes);
  out(
    name === ""
      ? `Completed updating default config for ${type} in the cluster.\n`
      : `Completed updating config for ${type.slice(0, -1)} ${name}.\n`,
  );
}

/** Parses --add-config. Commas inside brackets are part of the value. */
function readAdded(text: string): Map<string, string> {
  const found = new Map<string, string>();
  for (const [part] of text.matchAll(/[^,[]*(?:\[[^\]]*\])?[^,]*/g)) {
    if (part.trim() === "") continue;
    const at = part.indexOf("=");
    if (at < 1) throw new ToolError(`--add-config: expected key=value, found "${part}"`);
    found.set(
      part.slice(0, at).trim(),
      part
        .slice(at + 1)
        .replaceAll(/[[\]]/g, "")
        .trim(),
    );
  }
  return found;
}
