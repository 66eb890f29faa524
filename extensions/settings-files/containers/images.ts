/** How the common container images turn their variables into a broker's settings. */
import type { Defaults } from "../contents.ts";
import type { Entry } from "../text/properties.ts";

export const BROKER_IMAGE =
  /(^|\/)(kafka|kafka-native|cp-(enterprise-)?kafka|cp-server|confluent-local|fast-data-dev)(:|@|$)/;
export const ZOOKEEPER_IMAGE = /(^|\/)(cp-)?zookeeper(:|@|$)/;

export interface Image {
  readonly name: string;
  readonly pattern: RegExp;
  /** Returns false for a `KAFKA_*` variable that does not reach the broker. */
  reads(variable: string): boolean;
  /** Variables that stand for a setting of another name. */
  readonly renamed?: { readonly [variable: string]: string };
  /** The variable that lists topics as `name:partitions:replicas`. */
  readonly topics?: string;
  /** Returns the settings that the image supplies. `has` tells whether a variable is set. */
  defaults(has: (variable: RegExp) => boolean): Defaults;
  /** The log directory, unless a setting names one. */
  readonly logDir: string;
  /** The directory for data that the image declares as a volume. */
  readonly volume?: string;
  /** The Kafka version that `latest` has, if the image is no longer updated. */
  readonly latest?: string;
}

/** Kafka's default for `log.dirs`. */
export const KAFKA_LOG_DIR = "/tmp/kafka-logs";
const VAR_LIB = "/var/lib/kafka/data";

/** Returns the path of the distribution's `server.properties`, if the command starts Kafka with it. */
export function sampleFileIn(command: string): string | null {
  return (
    /kafka-server-start\S* +\S*(config\/(kraft\/)?server\.properties)/.exec(command)?.[1] ?? null
  );
}

/** The values in Kafka's sample `server.properties` that differ from Kafka's defaults. */
export const SAMPLE_SETTINGS: Defaults = {
  "offsets.topic.replication.factor": 1,
  "transaction.state.log.replication.factor": 1,
  "transaction.state.log.min.isr": 1,
};
const ZOOKEEPER_SAMPLE: Defaults = { ...SAMPLE_SETTINGS, "group.initial.rebalance.delay.ms": 0 };
const SINGLE_NODE: Defaults = { ...SAMPLE_SETTINGS, "process.roles": "broker,controller" };

/** The variables that Bitnami's image also accepts without `CFG_`. */
const BITNAMI_SHORT = new RegExp(
  `^KAFKA_(${`(ADVERTISED_)?LISTENERS (BROKER|NODE)_ID CONTROLLER_QUORUM_VOTERS PROCESS_ROLES
  DEFAULT_REPLICATION_FACTOR DELETE_TOPIC_ENABLE LOG_DIRS LOG_FLUSH_INTERVAL_(MESSAGES|MS)
  LOG_MESSAGE_FORMAT_VERSION LOG_RETENTION_(BYTES|HOURS) LOG_SEGMENT_BYTES MESSAGE_MAX_BYTES
  NUM_PARTITIONS OFFSETS_TOPIC_REPLICATION_FACTOR TRANSACTION_STATE_LOG_(MIN_ISR|REPLICATION_FACTOR)
  ZOOKEEPER_CONNECT(ION_TIMEOUT_MS)?`.replace(/\s+/g, "|")})$`,
);

const isPlain = (variable: string) => !variable.startsWith("KAFKA_CFG_");

const IMAGES: readonly Image[] = [
  {
    name: "Bitnami",
    logDir: "/bitnami/kafka/data",
    pattern: /bitnami\w*\/kafka(:|@|$)/,
    reads: (variable) => !isPlain(variable) || BITNAMI_SHORT.test(variable),
    renamed: {
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "auto.create.topics.enable",
      KAFKA_MAX_MESSAGE_BYTES: "message.max.bytes",
    },
    defaults: () => SAMPLE_SETTINGS,
  },
  {
    name: "wurstmeister/kafka",
    logDir: "/kafka/kafka-logs-$HOSTNAME",
    volume: "/kafka",
    pattern: /wurstmeister\/kafka/,
    reads: isPlain,
    topics: "KAFKA_CREATE_TOPICS",
    defaults: () => ZOOKEEPER_SAMPLE,
    latest: "2.8",
  },
  {
    name: "Debezium",
    logDir: "/kafka/data/$NODE_ID",
    volume: "/kafka/data",
    pattern: /debezium\/kafka/,
    reads: isPlain,
    renamed: {
      ZOOKEEPER_CONNECT: "zookeeper.connect",
      BROKER_ID: "broker.id",
      NODE_ID: "node.id",
      NODE_ROLE: "process.roles",
    },
    topics: "CREATE_TOPICS",
    defaults: (has) => (has(/^CLUSTER_ID$/) && !has(/ZOOKEEPER/) ? SINGLE_NODE : ZOOKEEPER_SAMPLE),
  },
  {
    name: "apache/kafka",
    logDir: KAFKA_LOG_DIR,
    volume: VAR_LIB,
    pattern: /apache\/kafka/,
    reads: isPlain,
    // A single setting replaces the whole default file.
    defaults: (has) => (has(/^KAFKA_(?!HEAP|OPTS|JVM|JMX|LOG4J|TOOLS|GC)/) ? {} : SINGLE_NODE),
  },
  {
    name: "confluent-local",
    logDir: "/tmp/kraft-combined-logs",
    volume: VAR_LIB,
    pattern: /confluent-local/,
    reads: isPlain,
    defaults: () => ({ ...SINGLE_NODE, "group.initial.rebalance.delay.ms": 0 }),
  },
  {
    name: "Confluent",
    logDir: VAR_LIB,
    volume: VAR_LIB,
    pattern: /(^|\/)cp-/,
    reads: isPlain,
    defaults: () => ({}),
  },
];

/** Returns undefined for an image whose conventions are unknown. */
export function imageOf(name: string): Image | undefined {
  return IMAGES.find(({ pattern }) => pattern.test(name));
}

/** True for a variable that may be a broker's setting, and not an option of a startup script. */
export function isSettingVariable({ name }: Pick<Entry, "name">): boolean {
  const ofScripts =
    /^KAFKA_(HEAP|OPTS|JVM|JMX|LOG4J|GC|HOME|DEBUG|ENABLE|CLUSTER_ID|VERSION|CREATE_TOPICS)/;
  return /^KAFKA_[A-Z0-9_]+$/.test(name) && !ofScripts.test(name);
}

/** Debezium's tags are its own versions. These are the first that contain each Kafka version. */
const IN_DEBEZIUM =
  `0.1=0.9 0.7=1.0 0.9=2.2 1.0=2.4 1.2=2.5 1.3=2.6 1.5=2.7 1.7=2.8 1.8=3.0 1.9=3.2 2.0=3.3
  2.2=3.4 2.4=3.5 2.5=3.6 2.6=3.7 3.0=3.9 3.2=4.0 3.3=4.1 3.5=4.2 3.6=4.3`
    .split(/\s+/)
    .map((pair) => pair.split("="));
/** The last minor version of each major version, for tags such as `3`. */
const LAST_MINOR: { readonly [major: string]: string } = { 2: "2.8", 3: "3.9" };

/** True for a project's own image of Kafka whose tag has the form of one of Kafka's releases. */
function isKafkaBuild(image: string, tag: string): boolean {
  const name = image.replace(/.*\//, "").replace(/[:@].*/, "");
  return (
    /kafka/.test(name) &&
    !/connect|ui|exporter|operator|manager|proxy|rest/.test(name) &&
    /^v?(2\.[0-8]|[34]\.\d)\.[0-3]$/.test(tag)
  );
}

/** Returns the Kafka version in an image's tag, or undefined for tags such as `latest`. */
export function releaseOfImage(image: string): string | undefined {
  const [, tag = "latest"] = /:([^:/]+)$/.exec(image.replace(/@.*/, "")) ?? [];
  if (tag === "latest") return imageOf(image)?.latest;
  // Other images have version numbers of their own, and anyone can call an image `kafka`.
  const hasOwnNumber = /(^|\/)kafka:/.test(image) && !/^v?(2\.[0-8]|[34]\.\d)(?!\d)/.test(tag);
  if (
    (hasOwnNumber || !BROKER_IMAGE.test(image)) &&
    imageOf(image) === undefined &&
    !/kafka-\d|^2\.1[0-3]-/.test(tag) &&
    !isKafkaBuild(image, tag)
  )
    return undefined;
  // Tags may begin with the version of Scala (`2.13-2.8.1`) or Strimzi (`0.45.0-kafka-3.9.0`).
  const [, first, second] = /^(?:2\.1[0-3]-|.*kafka-|v)?(\d+)(?:\.(\d+))?/.exec(tag) ?? [];
  const [major, minor] = [Number(first), Number(second)];
  if (second === undefined) return /bitnami/.test(image) ? LAST_MINOR[major] : undefined;
  if (/debezium\//.test(image)) {
    return IN_DEBEZIUM.findLast(
      ([own]) => Number(own) <= major + Math.min(minor, 9) / 10 + 0.01,
    )?.[1];
  }
  if (!/(^|\/)(cp-|confluent-local)/.test(image))
    return major < 10 ? `${major}.${minor}` : undefined;
  // Confluent Platform 7.x contains Kafka 3.x, and 8.x contains 4.x. 6.0 contains 2.6.
  if (major >= 7) return `${major - 4}.${minor}`;
  if (major === 6) return `2.${minor + 6}`;
  return major >= 4 ? `${major - 3}.${minor}` : `0.${minor < 3 ? 10 : 11}`;
}
