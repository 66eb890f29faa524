/** Keeps track of the files that are read on behalf of others, and warns about those that nothing reads. */
import type { LibraryName } from "../../scenario/settings/clients/client-libraries.ts";
import { baseName, pathFrom } from "../../scenario/settings/contents.ts";
import { anyOf } from "../../scenario/settings/names/patterns.ts";
import { type SettingNote, warningNote } from "../../scenario/settings/read-settings.ts";
import type { Disk, Source } from "../../scenario/settings/sources.ts";
import { UsageError } from "../../util/usage-error.ts";
import { NO_SETTINGS, type Skipped } from "./readings.ts";

const DECISIVE = /^[^#\n]*?(min.?in.?sync.?replicas|replication.?factor|unclean.?leader)/im;
const ABOUT_KAFKA = /kafka|msk|in.?sync|unclean|broker/i;
const TEMPLATE = /(server|kafka|broker)[\w.-]*\.(properties\.\w+|ya?ml\.(j2|t\w*pl|template))$/;
const SCRIPT = /\.(sh|bash|bat|cmd|ps1|j2|t\w*pl)$|^(Dockerfile|Makefile|Vagrantfile)/;
export const MANIFEST =
  /^(package\.json|go\.mod|requirements.*\.txt|pyproject\.toml|Pipfile|Gemfile|Cargo\.toml|.*\.csproj)$/;
const SOURCE = /\.(py|go|[cm]?js|ts|java|kt|scala|cs|rb|rs)$/;
const CONFIGURES_BROKERS = anyOf(
  String.raw`advertised[._]listeners zookeeper[._]connect\b process[._]roles kind:\s*Kafka\s*$
  aws\skafka\screate-cluster helm\s(install|upgrade).*/kafka\b`,
  "im",
);
const CREATES_TOPICS = anyOf(
  String.raw`kafka-topics(.|\\\n)*--create \bNewTopic\( TopicBuilder\b \.createTopics\( \bTopicSpecification\b`,
);
/** The way in which a manifest or an import names each library that has its own defaults. */
export const DEPENDENCIES: { readonly [library in LibraryName]: RegExp } = {
  kafkajs: /["']kafkajs["']/,
  sarama: /\/sarama\b/,
  "kafka-python-2": /(?<!confluent.)kafka.python|^from kafka import/m,
  aiokafka: /\baiokafka\b/,
  librdkafka: /rdkafka|confluent[-_]kafka|Confluent\.Kafka/,
};
const OTHER_CLIENTS = anyOf(
  String.raw`segmentio/kafka-go twmb/franz-go \b(pykafka|faust|kafka-node|ruby-kafka)\b
  ProducerConfig\.(ACKS|RETRIES|ENABLE_IDEMPOTENCE)_CONFIG \.put\("(acks|retries)"`,
);
const REDPANDA = /(redpandadata|vectorized)\/redpanda(?![\w-])/;
const NAMES_MAX = 5;

/** Returns a disk that records the other files that a source refers to, such as a mounted properties file. */
export function watched(disk: Disk, { files }: Source, referenced: Set<string>): Disk {
  return {
    ...disk,
    neighborsOf(file) {
      const neighbors = disk.neighborsOf(file);
      const read = (path: string): string | null => {
        const other = pathFrom(file, path);
        if (!files.some((one) => one.file === other)) referenced.add(other);
        return neighbors.read(path);
      };
      return { ...neighbors, read };
    },
  };
}

export function listed(files: readonly string[]): string {
  const more = files.length - NAMES_MAX;
  return files.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

/** Warns about the files that seem to matter, although no reader found a setting in them. */
export function leftoverNotes(
  paths: readonly string[],
  read: ReadonlySet<string>,
  skipped: readonly Skipped[],
  disk: Disk,
): SettingNote[] {
  const texts = new Map<string, string>();
  const mentioning = (files: readonly string[], pattern: RegExp): string[] =>
    files.filter((file) => {
      if (!texts.has(file)) texts.set(file, textOf(file, disk).replace(/^[ \t]*#.*/gm, ""));
      return pattern.test(texts.get(file) as string);
    });
  const about = (files: readonly string[], text: string): SettingNote[] =>
    files.length === 0 ? [] : [warningNote("file", `${listed(files)}: ${text}`)];
  const named = (pattern: RegExp): string[] => paths.filter((path) => pattern.test(baseName(path)));
  const unrelated = skipped.flatMap(({ file, reason }) => (reason === NO_SETTINGS ? file : []));
  const ofKafka = unrelated.filter(
    (file) => ABOUT_KAFKA.test(baseName(file)) || mentioning([file], ABOUT_KAFKA).length > 0,
  );
  const scripts = named(SCRIPT).filter(
    (file) => !read.has(file) && !TEMPLATE.test(file) && !file.endsWith("_helpers.tpl"),
  );
  const code = mentioning(
    [...named(MANIFEST), ...named(SOURCE)],
    /kafka|sarama|franz|faust|topic|producer/i,
  );
  const inCode = "the client's settings in source code are not read. Give them with";
  return [
    ...about(
      mentioning(named(/\.ya?ml$/), REDPANDA),
      "Redpanda replicates differently and is not simulated. An audit shows what Apache Kafka would do",
    ),
    ...about(
      named(TEMPLATE).filter((file) => !read.has(file)),
      "a template is not read. Audit its output",
    ),
    ...about(
      mentioning(scripts, CONFIGURES_BROKERS),
      "a script that configures brokers is not read. Audit the files that it produces",
    ),
    ...about(
      mentioning([...scripts, ...code], CREATES_TOPICS),
      "code that creates topics is not read. Add the output of kafka-topics --describe",
    ),
    ...about(
      mentioning(ofKafka, DECISIVE),
      "replication is mentioned, but not in a form that is read",
    ),
    ...Object.entries(DEPENDENCIES).flatMap(([library, pattern]) =>
      about(mentioning(code, pattern), `${inCode} --client ${library} and --set`),
    ),
    ...about(mentioning(code, OTHER_CLIENTS), `${inCode} --set, as in --set acks=1`),
  ];
}

/** Returns "" for a file that cannot be read. */
export function textOf(file: string, disk: Disk): string {
  try {
    return disk.read(file);
  } catch (error) {
    if (error instanceof UsageError) return "";
    throw error;
  }
}
