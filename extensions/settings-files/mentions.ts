/**
 * Finds the settings that protect records in any text, without understanding its format. A mention that no
 * reader has accounted for is unknown, so a gap in a reader cannot go unnoticed.
 */

import { anyOf } from "../../src/scenario/settings/names/patterns.ts";
import { settingOf } from "../../src/scenario/settings/names/spelling.ts";
import { groupBy } from "../../src/util/group-by.ts";
import type { FileContents } from "./contents.ts";
import { ANYTHING, RACKS, type Unknown, unknownSetting } from "./unknown.ts";

interface Subject {
  readonly name: RegExp;
  /** Absent if no value is known to be safe. */
  readonly safe?: RegExp;
  /** What becomes unknown if it is mentioned with any other value. */
  readonly key: string;
}

const REPLICATED = /^[3-9]$/;
/** A connector creates topics with settings of its own, whatever the brokers' defaults are. */
const CONNECTOR_TOPICS: Subject = {
  name: /(topic.creation|deadletterqueue).*(factor|insync.replicas|election.enable)$/i,
  key: "topics",
};
const SUBJECTS: readonly Subject[] = [
  CONNECTOR_TOPICS,
  {
    name: /state.?log.?min.?isr$/i,
    safe: /^2$/,
    key: "cluster.config.transaction.state.log.min.isr",
  },
  {
    name: /min.?(in.?sync.?replicas|isr)$/i,
    safe: /^[2-9]$/,
    key: "cluster.config.min.insync.replicas",
  },
  {
    name: /unclean.?leader.?election(.?enabled?)?$/i,
    safe: /^false$/,
    key: "cluster.config.unclean.leader.election.enable",
  },
  {
    name: /default.?replication.?factor$/i,
    safe: REPLICATED,
    key: "cluster.config.default.replication.factor",
  },
  {
    name: /offsets.?topic.?replication.?factor$/i,
    safe: REPLICATED,
    key: "cluster.config.offsets.topic.replication.factor",
  },
  { name: /replication.?factor$/i, safe: REPLICATED, key: "topics" },
  { name: /replicas.?assignments(\.\d+)?$/i, key: "topics" },
  {
    name: /(^|[._-]|required|producer|kafka)acks(_config)?$/i,
    safe: /^(all|-1)$/,
    key: "producers[*].config.acks",
  },
  {
    name: /enable.?idempotence(_config)?$/i,
    safe: /^true$/,
    key: "producers[*].config.enable.idempotence",
  },
];
const HINT = /isr|sync|unclean|factor|acks|idempot|assignments/i;
const COMMENT = /^\s*(#|\/\/|\/?\*|;|!|%(?!prod\b)|(description|summary|message|expr)\b).*|\s#.*/;
/** Connect, ksqlDB and other servers keep their state in topics of their own. */
const OF_OTHER_SERVER = anyOf(
  `connect_ storage ksql confluent kafkastore control.?center metric cruise
  checkpoint heartbeat syncs sample`,
  "i",
);
const SETTING_NAME =
  /(?<![\w.${-])(\w*KAFKA_\w+|(CONNECT|KSQL)_(PRODUCER|CONSUMER)_\w+|[a-z]+(\.[a-z]+)+)(?=["']?\s*([=:]|$))/g;
const SETTING_PREFIX =
  /^(\w*?KAFKA|CONNECT|KSQL)_+((CFG|PRODUCER|CONSUMER|PROPERTIES)_)*|^(producer|consumer)\.override\./;
const OWNERS = ["producer", "consumer", "broker", "topic"] as const;
const VALUE_ROW = /^\s*value(:.*)/;
const RACK = /broker[._]rack\b|RACK_COMMAND/i;
const PINNED_ZONE = /\bkey"?: *"?\S*kubernetes\.io\/zone|kubernetes\.io\/zone"?:/;

export interface Mention {
  readonly name: string;
  readonly value: string;
  readonly line: number;
  readonly subject: Subject;
}

export function mentionsIn(rows: readonly string[]): Mention[] {
  return rows.flatMap((row, i) => {
    if (!HINT.test(row)) return [];
    const text = row.replace(COMMENT, "");
    return [...text.matchAll(/[\w.-]+/g)].flatMap(({ 0: name, index }) => {
      const subject = HINT.test(name) ? SUBJECTS.find((one) => one.name.test(name)) : undefined;
      if (subject === undefined || /under.?min|at.?min/i.test(name)) return [];
      // Kubernetes puts a variable's value on the next line.
      const rest = text.slice(index + name.length) + (VALUE_ROW.exec(rows[i + 1] ?? "")?.[1] ?? "");
      const [, value = ""] = /^[\s"'\]=:,(]*(?:value:[\s"']*)?([\w-]*)/.exec(rest) ?? [];
      return { name, value: value.toLowerCase(), line: i + 1, subject };
    });
  });
}

/** Returns what these mentions leave open if they are not applied. */
export function unknownsOf(mentions: readonly Mention[]): Unknown[] {
  const unsafe = mentions.filter(
    (mention) => !mention.subject.safe?.test(mention.value) && !staysInOtherServer(mention),
  );
  const keys = [...new Set(unsafe.map(({ subject }) => subject.key))];
  // A snapshot settles only those of the cluster.
  const groups = [...groupBy(keys, (key) => key.startsWith("producers")).values()];
  return [ANYTHING, ...groups.map((own): Unknown => ({ keys: own }))];
}

/** Such a mention leaves only its own key open. */
export function isBounded({ subject, value }: Mention): boolean {
  return (
    subject === CONNECTOR_TOPICS ||
    (subject.key.startsWith("producers") && !subject.safe?.test(value))
  );
}

/** Like `unknownsOf`, but leaves the rest of the system certain if every mention is bounded. */
export function narrowUnknownsOf(mentions: readonly Mention[]): Unknown[] {
  return unknownsOf(mentions).filter(({ keys }) => keys.length > 0 || !mentions.every(isBounded));
}

/** True if a mention may name a variable whose value a template has put into one of `rendered`. */
export function isPassedOn(mention: Mention, rendered: readonly Mention[]): boolean {
  const isFactor = ({ name, subject }: Mention): boolean =>
    subject !== CONNECTOR_TOPICS && /factor/i.test(name);
  return rendered.some(
    (other) => other.subject === mention.subject || (isFactor(other) && isFactor(mention)),
  );
}

export function isOfOtherServer(name: string): boolean {
  return OF_OTHER_SERVER.test(name);
}

/** Another server's producers and connectors write the user's records, so their settings do matter. */
function staysInOtherServer(mention: Mention): boolean {
  return isOfOtherServer(mention.name) && !isBounded(mention);
}

/**
 * Call this after a file has been read. `hasVariables` is true if its format passes values on under other
 * names. Returns the lines whose settings became unknown.
 */
export function addUnreadMentions(contents: FileContents, hasVariables: boolean): number[] {
  const { entries, shape, rows, accounted } = contents;
  const lines = new Set([...accounted, ...[...entries, ...shape].map(({ line }) => line)]);
  const all = mentionsIn(rows);
  const read = all.filter(({ line }) => lines.has(line));
  const hasTopics =
    shape.some(({ key }) => key.endsWith("Factor")) || contents.hasOnlyDisabledTopics;
  // These resources are read as files of their own.
  const resources = [...contents.rendered.values()].filter((text) => /^kind: *"?Kafka/m.test(text));
  const rendered = mentionsIn(resources.flatMap((text) => text.split("\n")));
  const fileOf = ({ line }: Mention): string => contents.locate(line).file;
  // A line may also define a value that is read elsewhere, or be overridden by a service or a later file.
  const isExplained = (mention: Mention): boolean =>
    lines.has(mention.line) ||
    isPassedOn(mention, rendered) ||
    (lines.has(mention.line + 1) && VALUE_ROW.test(contents.row(mention.line + 1))) ||
    (hasVariables &&
      mention.subject !== CONNECTOR_TOPICS &&
      /factor/i.test(mention.name) &&
      hasTopics) ||
    read.some(
      (other) =>
        (hasVariables && other.subject === mention.subject) ||
        (other.name === mention.name &&
          (contents.deployment.unit === "service" ||
            other.value === mention.value ||
            other.value === "" ||
            fileOf(other) !== fileOf(mention))),
    );
  const unread = all.filter((mention) => !isExplained(mention));
  const reasonFor = (mention: Mention): string => {
    if (!staysInOtherServer(mention)) return "mentioned in a form that is not read";
    const what = mention.subject.key.startsWith("producers") ? "producers" : "internal topics";
    return `the ${what} of other servers are not audited`;
  };
  for (const own of groupBy(
    unread,
    (mention) => `${fileOf(mention)} ${reasonFor(mention)}`,
  ).values()) {
    const [first] = own;
    const text = `${reasonFor(first)}: ${[...new Set(own.map(({ name }) => name))].join(", ")}`;
    if (staysInOtherServer(first)) contents.remark(first.line, text, "outside");
    else for (const unknown of narrowUnknownsOf(own)) contents.unknown(unknown, first.line, text);
  }
  const others = addUnreadSettings(lines, contents);
  addUnreadRacks(contents);
  return [
    ...unread.flatMap((mention) => (staysInOtherServer(mention) ? [] : mention.line)),
    ...others,
  ];
}

/** Any other simulated setting is unknown if it is assigned on a line that no reader has accounted for. */
function addUnreadSettings(
  read: ReadonlySet<number | undefined>,
  contents: FileContents,
): number[] {
  const lines: number[] = [];
  const known = new Set(
    [...contents.entries, ...contents.notes].map(({ name }) => settingOf(name)),
  );
  contents.rows.forEach((row, i) => {
    if (read.has(i + 1) || HINT.test(row)) return;
    for (const name of row.replace(COMMENT, "").match(SETTING_NAME) ?? []) {
      const setting = settingOf(name.replace(SETTING_PREFIX, ""));
      if (/\.(id|dirs?)$/.test(setting) || [...known].some((other) => other.endsWith(setting)))
        continue;
      const unknown = OWNERS.map((place) => unknownSetting(setting, { place })).find(Boolean);
      if (unknown === undefined) continue;
      known.add(setting);
      lines.push(i + 1);
      contents.unknown(unknown, i + 1, `mentioned in a form that is not read: ${name}`);
    }
  });
  return lines;
}

function addUnreadRacks(contents: FileContents): void {
  const { shape, deployment, accounted } = contents;
  const has = (wanted: string): boolean => shape.some(({ key }) => key === wanted);
  if (!has("cluster.brokers") || has("cluster.racks")) return;
  const line = contents.lineWith(
    (row) => PINNED_ZONE.test(row) || (deployment.zones === undefined && RACK.test(row)),
    1,
  );
  if (line !== undefined && !accounted.has(line))
    contents.unknown(RACKS, line, "the zones or racks that this assigns are not read");
}
