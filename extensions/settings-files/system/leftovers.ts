/** Keeps track of the files that are read on behalf of others, and warns about those that nothing reads. */

import { anyOf } from "../../../src/scenario/settings/names/patterns.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import type { LibraryName } from "../clients/client-libraries.ts";
import { baseName, folderOf, pathFrom } from "../contents.ts";
import { isBounded, mentionsIn, narrowUnknownsOf } from "../mentions.ts";
import type { Disk, Source } from "../sources.ts";
import { listed } from "../text/listed.ts";
import { ANYTHING, MORE_TOPICS, type Unknown, unknownNote } from "../unknown.ts";
import { NO_SETTINGS, type Skipped } from "./readings.ts";

/** Languages that describe infrastructure or settings, and that no reader knows. */
const OTHER_LANGUAGE =
  /\.(toml|xml|hcl|nomad|bicep|jsonnet|libsonnet|cue|nix|pp|sls|erb|exs?|php|gotmpl)$/;
const DEFINES_CLUSTER = anyOf(
  String.raw`AWS::MSK:: aws[-_]msk\b \bmsk\.(Cfn)?Cluster kind:\s*Kafka(Topic|NodePool)?\s*$
  KAFKA_\w*(PROCESS_ROLES|ADVERTISED_LISTENERS)`,
  "m",
);
/** These libraries wait for all replicas by default. */
const WITH_ALL_ACKS = ["kafkajs", "librdkafka"];
const ABOUT_KAFKA = /kafka|msk|in.?sync|unclean|broker|connector\.class/i;
const CONNECTOR = /connector\.class|topic\.creation\.|producer\.override\./;
const TEMPLATE = /(server|kafka|broker)[\w.-]*\.(properties\.\w+|ya?ml\.(j2|t\w*pl|template))$/;
const SCRIPT = /\.(sh|bash|bat|cmd|ps1|j2|t\w*pl)$|^(Dockerfile|Makefile|Vagrantfile)/;
export const MANIFEST =
  /^(package\.json|go\.mod|requirements.*\.txt|pyproject\.toml|Pipfile|Gemfile|Cargo\.toml|.*\.csproj)$/;
const SOURCE = /\.(py|go|[cm]?js|ts|java|kt|scala|cs|rb|rs)$/;
const CONFIGURES_BROKERS = anyOf(
  String.raw`advertised[._]listeners zookeeper[._]connect\b process[._]roles kind:\s*Kafka\s*$
  aws\skafka\screate-cluster kafka-configs.*--alter`,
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
/** This version has Java's defaults. */
export const KAFKA_PYTHON_3 =
  /(?<!confluent.)kafka.python(\[[\w,]+\])?["\s]*([=>~]=|= *"[=>~^]*)\s*[3-9]\b/;
const OTHER_CLIENTS = anyOf(
  String.raw`segmentio/kafka-go twmb/franz-go \b(pykafka|faust|kafka-node|ruby-kafka)\b
  ProducerConfig\.(ACKS|RETRIES|ENABLE_IDEMPOTENCE)_CONFIG \.put\("(acks|retries)"`,
);
const REDPANDA = /(redpandadata|vectorized)\/redpanda(?![\w-])/;
const IN_CODE = "the client's settings in source code are not read. Give them with";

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

/** Notes what the connectors in files that no reader has read leave open. */
export function connectorNotes(files: readonly string[], disk: Disk): SettingNote[] {
  return searcherOf(disk)(files, CONNECTOR).flatMap((from) => {
    const mentions = mentionsIn(textOf(from, disk).split("\n")).filter(isBounded);
    const text = `${from}: a connector's settings are not read: ${listed(mentions.map(({ name }) => name))}`;
    return narrowUnknownsOf(mentions).map((unknown) => unknownNote({ ...unknown, from }, text));
  });
}

/** Warns about the files that seem to matter, although no reader found a setting in them. */
export function leftoverNotes(
  paths: readonly string[],
  read: ReadonlySet<string>,
  skipped: readonly Skipped[],
  disk: Disk,
): SettingNote[] {
  const mentioning = searcherOf(disk);
  const reported = new Set(read);
  const about = (
    files: readonly string[],
    text: string,
    unknown: Unknown = ANYTHING,
  ): SettingNote[] => {
    for (const file of files) reported.add(file);
    return files
      .slice(0, 1)
      .map((from) => unknownNote({ ...unknown, from }, `${listed(files)}: ${text}`));
  };
  const { named, unrelated, scripts, code } = sorted(paths, read, skipped, mentioning);
  const remaining = (): string[] =>
    [...new Set([...unrelated, ...scripts, ...code, ...named(OTHER_LANGUAGE)])].filter(
      (file) =>
        !reported.has(file) &&
        !isOfKnownChart(file, read, disk) &&
        (ABOUT_KAFKA.test(file) || mentioning([file], ABOUT_KAFKA).length > 0),
    );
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
      distantValueFiles(paths, read, disk),
      "these values are not applied. To apply them, name their file and the .tf files instead of the folder",
    ),
    ...about(
      mentioning(scripts, CONFIGURES_BROKERS),
      "a script that configures brokers is not read. Audit the files that it produces",
    ),
    ...about(
      mentioning([...scripts, ...code], CREATES_TOPICS),
      "code that creates topics is not read. Add the output of kafka-topics --describe",
      MORE_TOPICS,
    ),
    ...Object.entries(DEPENDENCIES).flatMap(([library, pattern]) =>
      about(
        mentioning(code, pattern),
        `${IN_CODE} ${flagsFor(library, named(MANIFEST), mentioning)}`,
        inSourceCode(WITH_ALL_ACKS.includes(library) && mentioning(code, /\backs\b/i).length === 0),
      ),
    ),
    ...about(
      mentioning(code, OTHER_CLIENTS),
      `${IN_CODE} --set, as in --set acks=1`,
      inSourceCode(false),
    ),
    ...about(
      mentioning(remaining(), DEFINES_CLUSTER),
      "this defines brokers or topics in a form that is not read. Audit the running cluster, or rendered output such as that of helm template",
    ),
    ...about(
      remaining().filter((file) => mentionsIn(textOf(file, disk).split("\n")).length > 0),
      "replication is mentioned, but not in a form that is read",
    ),
  ];
}

/** The flags that give the model's clients the settings of an application that uses `library`. */
function flagsFor(library: string, manifests: readonly string[], mentioning: Searcher): string {
  const hasJavaDefaults =
    library === "kafka-python-2" && mentioning(manifests, KAFKA_PYTHON_3).length > 0;
  return hasJavaDefaults ? "--set" : `--client ${library} and --set`;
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

/** Terraform's own reader reports the `.tfvars` files that are beside a module. */
function distantValueFiles(
  paths: readonly string[],
  read: ReadonlySet<string>,
  disk: Disk,
): string[] {
  const modules = paths.filter((path) => path.endsWith(".tf"));
  const folders = new Set(modules.map(folderOf));
  const used = new Set(
    modules
      .filter((path) => read.has(path))
      .flatMap((path) => textOf(path, disk).match(/(?<=\bvar\.)[\w-]+/g) ?? []),
  );
  return paths
    .filter((path) => path.endsWith(".tfvars") && !folders.has(folderOf(path)))
    .filter((path) =>
      textOf(path, disk)
        .match(/^[ \t]*[\w-]+(?=\s*=)/gm)
        ?.some((name) => used.has(name.trim())),
    );
}

/** Keeps the files in which a pattern occurs outside comments. */
export type Searcher = (files: readonly string[], pattern: RegExp) => string[];

export function searcherOf(disk: Disk): Searcher {
  const texts = new Map<string, string>();
  return (files, pattern) =>
    files.filter((file) => {
      if (!texts.has(file)) texts.set(file, textOf(file, disk).replace(/^[ \t]*#.*/gm, ""));
      return pattern.test(texts.get(file) as string);
    });
}

/** What the templates in a copy of Bitnami's chart do is known. */
function isOfKnownChart(file: string, read: ReadonlySet<string>, disk: Disk): boolean {
  const chart = file.replace(/templates\/.*/, "Chart.yaml");
  return read.has(chart) && /^(home| *-):? .*github\.com\/bitnami/m.test(textOf(chart, disk));
}

/** Returns the most important thing that a producer in source code leaves open. */
function inSourceCode(hasAllAcks: boolean): Unknown {
  return {
    keys: [`producers[*].config.${hasAllAcks ? "enable.idempotence" : "acks"}`],
    unlessStated: true,
  };
}

/** Sorts the files by the kind of thing that they may hold. */
function sorted(
  paths: readonly string[],
  read: ReadonlySet<string>,
  skipped: readonly Skipped[],
  mentioning: Searcher,
): { named(pattern: RegExp): string[]; unrelated: string[]; scripts: string[]; code: string[] } {
  const named = (pattern: RegExp): string[] => paths.filter((path) => pattern.test(baseName(path)));
  const unrelated = skipped.flatMap(({ file, reason }) => (reason === NO_SETTINGS ? file : []));

  const scripts = named(SCRIPT).filter(
    (file) => !read.has(file) && !TEMPLATE.test(file) && !file.endsWith("_helpers.tpl"),
  );
  const code = mentioning(
    [...named(MANIFEST), ...named(SOURCE)],
    /kafka|sarama|franz|faust|topic|producer/i,
  );
  return { named, unrelated, scripts, code };
}
