/** Accounts for client libraries whose rules and defaults differ from those of the Java client. */
import type { Override } from "../../../src/scenario/overrides.ts";
import { CLIENTS } from "../../../src/scenario/settings/clients/frameworks.ts";
import { SARAMA_NAMES } from "../../../src/scenario/settings/names/aliases.ts";
import { KAFKAJS_ONLY, LIBRDKAFKA_ONLY } from "../../../src/scenario/settings/names/kafka-keys.ts";
import { isRelevantName } from "../../../src/scenario/settings/names/relevance.ts";
import { isSimulated, meaningOf } from "../../../src/scenario/settings/names/spelling.ts";
import { baseName, type Defaults, defaultsOf, type FileContents } from "../contents.ts";
import { DISTINCTIVE } from "../mixed-files.ts";
import type { Placed, SettingsPlace } from "../names/owners.ts";
import type { Entry } from "../text/properties.ts";
import type { Syntax } from "../text/syntax.ts";

/** The name of the note that says that several clients share their settings. */
export const MERGED_NOTE = "channels";

const PRODUCER = "producers[*].config.";
const CONSUMER = "consumers[*].config.";
/** librdkafka's default, which is also the highest among the Java client's releases. */
const LINGER_MS = 5;

interface Library {
  /** Matches the name of a file that is written for it. */
  readonly file: RegExp;
  /** True for a setting's name that only this library has. */
  owns(name: string): boolean;
  /** The defaults that change a result and differ from the Java client's. */
  producer(isIdempotent: boolean): Defaults;
  readonly consumer: Defaults;
  readonly syntax: Syntax;
}

/** librdkafka waits for a response for `socket.timeout.ms`. */
const SOCKET_TIMEOUT = { "request.timeout.ms": 60_000 };
const NOT_IDEMPOTENT = { "enable.idempotence": false };

const LIBRARIES = {
  librdkafka: {
    file: /rdkafka|kcat|kafkacat/,
    // Any program may have a `debug` or a `log_level`.
    owns: (name) => name.includes(".") && LIBRDKAFKA_ONLY.includes(name),
    syntax: {},
    producer: () => ({
      acks: "all",
      ...NOT_IDEMPOTENT,
      "delivery.timeout.ms": 300_000,
      ...SOCKET_TIMEOUT,
    }),
    consumer: { "isolation.level": "read_committed", ...SOCKET_TIMEOUT },
  },
  kafkajs: {
    file: /kafkajs/,
    owns: (name) => KAFKAJS_ONLY.includes(name),
    syntax: {
      keys: {
        acks: "acks: -1 in send()",
        "enable.idempotence": "idempotent",
        retries: "retry.retries",
        "request.timeout.ms": "requestTimeout",
        "session.timeout.ms": "sessionTimeout",
      },
    },
    producer: (isIdempotent) => ({
      acks: "all",
      ...(!isIdempotent && NOT_IDEMPOTENT),
      retries: 5,
      "retry.backoff.ms": 300,
      "retry.backoff.max.ms": 30_000,
    }),
    consumer: {
      "session.timeout.ms": 30_000,
      "max.poll.interval.ms": 60_000,
      "fetch.max.wait.ms": 5_000,
      "isolation.level": "read_committed",
    },
  },
  "kafka-python-2": {
    file: /kafka.python/,
    syntax: { pattern: "_" },
    owns: (name) =>
      /^[a-z]+(_[a-z]+)+$/.test(name) &&
      DISTINCTIVE.test(name) &&
      CLIENTS.some((one) => meaningOf(name, one)),
    producer: (isIdempotent) => (isIdempotent ? {} : { acks: 1, ...NOT_IDEMPOTENT }),
    consumer: { "session.timeout.ms": 10_000, "request.timeout.ms": 305_000 },
  },
  aiokafka: {
    file: /aiokafka/,
    owns: () => false,
    syntax: { pattern: "_" },
    producer: (isIdempotent) => ({
      ...(!isIdempotent && { acks: 1, ...NOT_IDEMPOTENT }),
      "request.timeout.ms": 40_000,
    }),
    consumer: { "session.timeout.ms": 10_000, "request.timeout.ms": 40_000 },
  },
  sarama: {
    file: /sarama/,
    syntax: {
      keys: {
        acks: "Producer.RequiredAcks = WaitForAll",
        "enable.idempotence": "Producer.Idempotent, with Net.MaxOpenRequests = 1",
        retries: "Producer.Retry.Max",
        "session.timeout.ms": "Consumer.Group.Session.Timeout",
      },
    },
    owns: (name) => SARAMA_NAMES.includes(name.toLowerCase()),
    producer: () => ({ acks: 1, ...NOT_IDEMPOTENT, retries: 3, "retry.backoff.max.ms": 100 }),
    consumer: {
      "session.timeout.ms": 10_000,
      "max.poll.interval.ms": 60_000,
      "auto.commit.interval.ms": 1_000,
    },
  },
} satisfies { readonly [name: string]: Library };

export type LibraryName = keyof typeof LIBRARIES;
export const LIBRARY_NAMES = Object.keys(LIBRARIES) as LibraryName[];

/** Recognizes a client library by the name of its file, or else by the names of its settings. */
export function libraryOf(entries: readonly Entry[], file: string): LibraryName | undefined {
  return (
    LIBRARY_NAMES.find((one) => LIBRARIES[one].file.test(baseName(file))) ??
    LIBRARY_NAMES.find((one) => entries.some(({ name }) => LIBRARIES[one].owns(name)))
  );
}

export interface LibraryMatch {
  readonly name: LibraryName;
  /** True if the file neither names the library nor has several settings that only it has. */
  readonly isGuess: boolean;
}

/** True if the text, or the name of a file, mentions the library. */
function mentionsLibrary(text: string, library: LibraryName): boolean {
  return LIBRARIES[library].file.test(text.toLowerCase());
}

function hasOwnNames(entries: readonly Entry[], library: LibraryName): boolean {
  // Many programs write Kafka's names with underscores.
  if (library === "kafka-python-2") return false;
  const { owns }: Library = LIBRARIES[library];
  // Most of librdkafka's names are Java's, which another program's own options are not.
  const counts = (name: string): boolean =>
    owns(name) || (library === "librdkafka" && name.includes("."));
  return new Set(entries.map(({ name }) => name).filter(counts)).size > 1;
}

/** Returns a library's defaults for both clients. `from` is the file or flag that chose it. */
export function libraryDefaults(name: LibraryName, from: string, isIdempotent = false): Override[] {
  const { producer, consumer }: Library = LIBRARIES[name];
  return [
    ...defaultsOf(name, producer(isIdempotent), PRODUCER, from),
    ...defaultsOf(name, consumer, CONSUMER, from),
  ];
}

export function librarySyntax(name: LibraryName): Syntax {
  return LIBRARIES[name].syntax;
}

/** Spring Boot has fields for a few settings, and takes the others under `properties`. */
function springSyntax(client: string): Syntax {
  const section = `spring.kafka.${client}`;
  return {
    pattern: `${section}.properties.*`,
    keys: { acks: `${section}.acks`, retries: `${section}.retries` },
  };
}

/** Records the defaults of the framework or library that a file is written for. Returns the library. */
export function addLibraryDefaults(
  entries: readonly Placed[],
  contents: FileContents,
): LibraryMatch | undefined {
  const paths = Object.keys(contents.values);
  const has = (pattern: RegExp) => paths.some((path) => pattern.test(path));
  const isMerged = CLIENTS.some(
    (role) => contents.clients.filter((one) => one.role === role && one.channel).length > 1,
  );
  if (
    isMerged &&
    paths.some((path) => /\.(bindings|incoming|outgoing)\./.test(path) && isRelevantName(path))
  )
    contents.warn(
      null,
      "the settings of each binding or channel apply to all of them in this trial. Only an audit keeps them apart",
      MERGED_NOTE,
      { remedy: "Pass a file with the settings of one binding or channel" },
    );
  if (has(/^spring\.(kafka|cloud\.stream)\./)) {
    contents.setDefaults("Spring", { "enable.auto.commit": false }, CONSUMER);
    for (const client of CLIENTS) contents.syntax[client] = springSyntax(client);
    const usesBinder =
      has(/^spring\.cloud\.stream\.(?!kafka\.streams)/) && !has(/\.kafka\.streams\./);
    if (usesBinder || has(/^spring\.cloud\.stream\.kafka\.(binder|bindings)\./)) {
      addBinderDefaults(entries, paths, contents);
    }
  } else if (has(/mp\.messaging\./)) {
    const channel = contents.context.client?.channel || "CHANNEL";
    contents.syntax.producer = { pattern: `mp.messaging.outgoing.${channel}.*` };
    contents.syntax.consumer = { pattern: `mp.messaging.incoming.${channel}.*` };
    if (has(/^(%prod\.)?mp\.messaging\.outgoing\./))
      contents.setDefaults("SmallRye", { acks: 1 }, PRODUCER);
    if (has(/\.incoming\./))
      contents.setDefaults("SmallRye", { "enable.auto.commit": false }, CONSUMER);
  } else {
    const ofClients = entries.filter(({ place }) => place === "producer" || place === "consumer");
    return addClientDefaults(ofClients, contents);
  }
  return undefined;
}

function givenValue(
  entries: readonly Placed[],
  key: string,
  place: SettingsPlace,
): string | undefined {
  return entries
    .findLast(({ name }) => {
      const meaning = meaningOf(name, place);
      return meaning !== null && "alias" in meaning && meaning.alias.key === key;
    })
    ?.value.toLowerCase();
}

function addBinderDefaults(
  entries: readonly Placed[],
  paths: readonly string[],
  contents: FileContents,
): void {
  const has = (pattern: RegExp) => paths.some((path) => pattern.test(path));
  const isIdempotent = givenValue(entries, "enable.idempotence", "producer") === "true";
  // A transactional binder changes its default to all.
  const isTransactional = has(/transaction-?id-?prefix$/i);
  const acks = isIdempotent || isTransactional ? "all" : 1;
  contents.setDefaults("Spring Cloud Stream", { acks }, PRODUCER);
  const binder = "spring.cloud.stream.kafka.binder";
  contents.syntax.producer = {
    pattern: `${binder}.producerProperties.*`,
    keys: { acks: `${binder}.requiredAcks` },
  };
  contents.syntax.consumer = { pattern: `${binder}.consumerProperties.*` };
  if (isIdempotent && !isTransactional && givenValue(entries, "acks", "producer") === undefined) {
    const text =
      "the binder sends with acks=1, which Kafka rejects with idempotence. This trial uses acks=all: set requiredAcks to all";
    contents.warn(null, text, "file", { remedy: `Set ${binder}.requiredAcks to all` });
  }
  if (has(/^spring\.cloud\.stream\.(bindings\.[^.]+|default)\.group$/)) {
    contents.setDefaults("Spring Cloud Stream", { "auto.offset.reset": "earliest" }, CONSUMER);
  }
}

function addClientDefaults(
  entries: readonly Placed[],
  contents: FileContents,
): LibraryMatch | undefined {
  const library = libraryOf(entries, contents.file);
  if (library === undefined || entries.length === 0) return undefined;
  const isNamed =
    mentionsLibrary(baseName(contents.file), library) ||
    contents.lineWith((row) => mentionsLibrary(row, library), 1) !== undefined;
  for (const client of CLIENTS) contents.syntax[client] = librarySyntax(library);
  // A file that only says how to connect serves both clients. Confluent's also sets the session timeout.
  const isShared = !entries.some(
    ({ name }) =>
      !["session.timeout.ms", "client.rack"].includes(name) &&
      isSimulated(name, "producer") !== isSimulated(name, "consumer"),
  );
  const configures = (key: string) =>
    isShared || entries.some(({ place }) => key.startsWith(place));
  const isIdempotent = givenValue(entries, "enable.idempotence", "producer") === "true";
  const defaults = libraryDefaults(library, contents.file, isIdempotent);
  // The real library has its own defaults and its own way to commit.
  if (contents.context.library === library) return { name: library, isGuess: false };
  contents.defaults.push(...defaults.filter(({ key }) => configures(key)));
  const storesEarly =
    givenValue(entries, "enable.auto.commit", "consumer") !== "false" &&
    !entries.some(({ name, value }) => name === "enable.auto.offset.store" && value === "false");
  if (library === "librdkafka" && !isShared && configures(CONSUMER) && storesEarly) {
    const text =
      "librdkafka stores an offset before its record is processed, so a crash can skip records. That is not simulated: set enable.auto.offset.store=false, and store offsets after processing";
    contents.warn(null, text, "file", {
      bearsOn: ["skip"],
      remedy: "Set enable.auto.offset.store=false",
    });
  }
  return { name: library, isGuess: !isNamed && !hasOwnNames(entries, library) };
}

/**
 * librdkafka allows a `message.timeout.ms` below the request timeout, which the Java client
 * rejects. Shortening the request timeout makes sends fail at the same time.
 */
export function withShortMessageTimeout(
  overrides: readonly Override[],
  library?: LibraryName,
): Override[] {
  const find = (key: string) => overrides.findLast((one) => one.key === PRODUCER + key);
  const total = find("delivery.timeout.ms");
  if (
    total === undefined ||
    !(library === "librdkafka" || /^message.timeout.ms$/i.test(total.name ?? ""))
  )
    return [...overrides];
  // 0 means no limit.
  if (total.value === "0") return [...overrides, { ...total, value: "2147483647" }];
  const left = Number(total.value) - Number(find("linger.ms")?.value ?? LINGER_MS);
  const request = find("request.timeout.ms")?.value ?? SOCKET_TIMEOUT["request.timeout.ms"];
  if (!(left > 0 && left < Number(request))) return [...overrides];
  return [...overrides, { ...total, key: `${PRODUCER}request.timeout.ms`, value: String(left) }];
}
