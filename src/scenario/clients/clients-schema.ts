/** `clients:`, which runs the workloads on a real client library instead of the model's clients. */
import * as z from "zod";
import { type Fields, isFields } from "../fields.ts";

export const CLIENT_LIBRARIES = ["java", "librdkafka", "franz-go"] as const;
export type ClientLibrary = (typeof CLIENT_LIBRARIES)[number];

/** The name of the model's own clients, which is the default. */
const MODEL = "model";
const NAMES = [...CLIENT_LIBRARIES, MODEL];
const DEFAULT_VERSIONS = { librdkafka: "2.16.2", "franz-go": "1.22.4" };

const texts = z.record(
  z.string(),
  z.union([z.string(), z.number(), z.boolean()]).transform(String),
);

const fields = z.strictObject({
  library: z
    .enum(CLIENT_LIBRARIES, { error: `expected ${NAMES.join(", ")} or the path of a driver` })
    .optional()
    .describe(
      "The client library. Give either this, or the `module` or `command` of your own driver",
    ),
  version: z
    .string({ error: "expected a version such as 2.8.0" })
    .regex(/^\d+\.\d+\.\d+$/, "expected a version such as 2.8.0")
    .optional()
    .describe(
      "The library's version, such as 2.8.0. For `java`, the default is the scenario's Kafka release",
    ),
  patch: z
    .string()
    .min(1)
    .optional()
    .describe(
      "A folder or jar whose classes replace those of `kafka-clients`. It applies only to `java`",
    ),
  cold: z
    .boolean()
    .optional()
    .describe(
      "Starts fresh JVMs instead of restoring a warm one, like `--cold`. It applies only to `java`",
    ),
  module: z
    .string()
    .min(1)
    .optional()
    .describe(
      "The entry point of your own driver, like an application's `module`. With a `command`, it is the working directory",
    ),
  command: z.array(z.string()).min(1).optional().describe("The command that runs your own driver"),
  env: texts.optional().describe("The driver's environment variables"),
  producer: texts
    .optional()
    .describe("The library's own producer options, which are not translated"),
  consumer: texts
    .optional()
    .describe("The library's own consumer options, which are not translated"),
});

export type Clients = z.output<typeof fields>;

const checked = fields.superRefine((clients, context) => {
  const { library, version, patch, cold, module, command } = clients;
  const refuse = (message: string, ...path: string[]): void =>
    context.addIssue({ code: "custom", message, path });
  const isOwn = module !== undefined || command !== undefined;
  if (isOwn === (library !== undefined))
    refuse("expected either a library, or a module or command");
  if (isOwn && version !== undefined) refuse("only a library has a version", "version");
  if (patch !== undefined && library !== "java") refuse("only java can be patched", "patch");
  if (cold !== undefined && library !== "java") refuse("only java starts warm or cold", "cold");
});

/** `forFile` also allows the short form, which `withClients` expands before validation. */
export function clientsSchema(forFile: boolean): z.ZodOptional<typeof checked> {
  const schema = forFile ? (z.union([z.string(), fields]) as unknown as typeof checked) : checked;
  return schema
    .optional()
    .describe(
      "Runs the producers, consumers and transfers on a real client library, like `--clients`. Instead of a map, you can write `java`, `librdkafka` or `franz-go`, optionally followed by `@VERSION`, or the path of your own driver",
    );
}

/** Expands `franz-go@1.18.1` or `./driver.js`. Returns undefined for the model's clients. */
export function expandClients(written: unknown): unknown {
  if (typeof written !== "string") return written;
  if (written === MODEL) return undefined;
  const [, library, version] = /^([\w-]*)(?:@v?(.*))?$/.exec(written) ?? [];
  if (library !== undefined) return { library, ...(version !== undefined && { version }) };
  return /\.([cm]?[jt]s|jar|args)$/.test(written) ? { module: written } : { command: [written] };
}

/**
 * Expands `clients`, and pins its version so that a failure file keeps it. Where the library's defaults
 * change what is guaranteed, they become settings of the scenario, because the checks read those.
 */
export function withClients(scenario: unknown, kafkaVersion: string): unknown {
  if (!isFields(scenario) || scenario["clients"] === undefined) return scenario;
  const { clients: written, ...rest } = scenario;
  const given = expandClients(written);
  if (given === undefined) return rest;
  if (!isFields(given)) return scenario;
  const library = CLIENT_LIBRARIES.find((name) => name === given["library"]);
  if (library === undefined) {
    return { ...rest, clients: given["command"] ? { module: ".", ...given } : given };
  }
  const version =
    given["version"] ?? (library === "java" ? kafkaVersion : DEFAULT_VERSIONS[library]);
  const isNative = library === "librdkafka";
  const producer = (config: Fields): Fields => ({
    ...producerDefaults(library, String(version), config),
    ...config,
    // For librdkafka, 0 means no limit.
    ...(isNative &&
      config["delivery.timeout.ms"] === 0 && { "delivery.timeout.ms": 2_147_483_647 }),
  });
  const consumer = (config: Fields): Fields => (isNative ? librdkafkaConsumer(config) : config);
  return {
    ...rest,
    clients: { ...given, version },
    ...withDefaults(rest, "producers", producer),
    ...withDefaults(rest, "consumers", consumer),
  };
}

/** An application that stores its own offsets commits only what it has processed, as `commit: after` does. */
function librdkafkaConsumer({ "enable.auto.offset.store": stores, ...config }: Fields): Fields {
  return {
    "isolation.level": "read_committed",
    ...config,
    ...(`${stores}` === "false" && { "enable.auto.commit": false }),
  };
}

function producerDefaults(library: ClientLibrary, version: string, config: Fields): Fields {
  if (config["enable.idempotence"] === true) return {};
  if (library === "librdkafka") return { "enable.idempotence": false };
  const isOld = library === "java" && Number.parseInt(version, 10) < 3;
  return isOld ? { acks: "1", "enable.idempotence": false } : {};
}

/** The default of `max.in.flight.requests.per.connection` without idempotence, where it is not Java's. */
export const IN_FLIGHT: { readonly [Name in ClientLibrary]?: number } = {
  librdkafka: 1_000_000,
  "franz-go": 1,
};

function withDefaults(scenario: Fields, field: string, completed: (own: Fields) => Fields): Fields {
  const groups = scenario[field];
  if (!Array.isArray(groups)) return {};
  const complete = (group: unknown): unknown => {
    const own = isFields(group) ? (group["config"] ?? {}) : null;
    return isFields(own) ? { ...(group as Fields), config: completed(own) } : group;
  };
  return { [field]: groups.map(complete) };
}
