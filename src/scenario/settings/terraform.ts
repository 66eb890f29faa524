/**
 * Reads topics from Terraform: `kafka_topic`, `confluent_kafka_topic`, `aiven_kafka_topic` and
 * similar resources. Also reads Amazon MSK's brokers: their settings, number and version.
 */
import type { Override } from "../overrides.ts";
import type { Placed } from "./owners.ts";
import { readProperties } from "./properties.ts";
import { type SettingNote, warningNote } from "./read-settings.ts";
import type { YamlSettings } from "./yaml-settings.ts";

interface Token {
  readonly text: string;
  readonly line: number;
}

/** A block, a map, or the whole file. */
interface Body {
  readonly attributes: readonly Attribute[];
  readonly blocks: readonly Block[];
}

interface Attribute {
  readonly name: string;
  readonly value: string;
  readonly line: number;
}

interface Block {
  /** A block's type and labels, such as `resource`, `kafka_topic` and the name. For a map, its name. */
  readonly words: readonly string[];
  readonly body: Body;
}

const TOPIC = /(^|_)kafka_topic$/;
/** Maps the providers' attribute names to topic fields. */
const SHAPE: { readonly [name: string]: string } = {
  partitions: "partitions",
  partitions_count: "partitions",
  replication_factor: "replicationFactor",
  replication: "replicationFactor",
};

export function fromTerraform(text: string, from: string): YamlSettings {
  const file = new Reader(text).body();
  const values: { [name: string]: string } = {};
  for (const { words, body } of file.blocks) {
    const byDefault = body.attributes.find(({ name }) => name === "default");
    if (words[0] === "variable" && byDefault !== undefined) {
      values[`var.${words[1]}`] = byDefault.value;
    }
  }
  const entries: Placed[] = [];
  const shape: Override[] = [];
  let version: string | undefined;
  const meant = (value: string) => values[value] ?? value;
  const notes: SettingNote[] = [];
  for (const { words, body } of file.blocks) {
    if (words[0] !== "resource" && words[0] !== "module") continue;
    for (const { name, value, line } of body.attributes) {
      if (name === "kafka_version") version = meant(value);
      if (name === "number_of_broker_nodes") {
        if (!/^\d+$/.test(meant(value))) notes.push(unread(name, from, line));
        else shape.push({ key: "cluster.brokers", value: meant(value), from, line, name });
      }
      if (!name.endsWith("server_properties")) continue;
      const isText = /^\s*(#|[\w.]+\s*=)/.test(meant(value));
      if (isText) entries.push(...ofBrokers(readProperties(meant(value), line + 1)));
      else notes.push(unread(name, from, line));
    }
    for (const map of body.blocks) {
      if (!map.words[0]?.endsWith("server_properties")) continue;
      entries.push(...ofBrokers(map.body.attributes.map((a) => ({ ...a, value: meant(a.value) }))));
    }
    if (!TOPIC.test(words[1] ?? "") || words[0] !== "resource") continue;
    const name = body.attributes.find((one) => /^(topic_)?name$/.test(one.name));
    const topic = meant(name?.value ?? (words[2] as string));
    for (const one of body.attributes) {
      const field = SHAPE[one.name];
      if (field === undefined) continue;
      const key = `topics[${topic}].${field}`;
      shape.push({ key, value: meant(one.value), from, line: one.line, name: one.name });
    }
    const settings = body.blocks.filter((one) => /^config/.test(one.words[0] as string));
    for (const one of settings.flatMap((map) => map.body.attributes)) {
      entries.push({ ...one, value: meant(one.value), place: "topic", topic });
    }
  }
  return { entries, shape, values, notes, version };
}

function ofBrokers(entries: readonly Attribute[]): Placed[] {
  return entries.map((entry) => ({ ...entry, place: "broker" }));
}

function unread(name: string, from: string, line: number): SettingNote {
  return warningNote(name, `${from}:${line}: ${name} is an expression, so it is not applied`);
}

const COMMENT = /#.*|\/\/.*|\/\*[\s\S]*?\*\//;
const STRING = /"(?:[^"\\]|\\.)*"/;
const HEREDOC = /<<-?(\w+)\r?\n[\s\S]*?^[ \t]*\1\b/;
const TOKENS = new RegExp(
  `${HEREDOC.source}|${COMMENT.source}|${STRING.source}|[\\w.-]+|\\S`,
  "gm",
);

/** A minimal HCL parser for blocks, maps and plain values. Other expressions are kept as text. */
class Reader {
  readonly #tokens: readonly Token[];
  #next = 0;

  constructor(text: string) {
    let [line, end] = [1, 0];
    const tokens: Token[] = [];
    for (const { 0: token, index } of text.matchAll(TOKENS)) {
      line += text.slice(end, index).split("\n").length - 1;
      end = index;
      if (!/^(#|\/\/|\/\*)/.test(token)) tokens.push({ text: token, line });
    }
    this.#tokens = tokens;
  }

  body(): Body {
    const attributes: Attribute[] = [];
    const blocks: Block[] = [];
    for (let token = this.#take(); token !== null && token.text !== "}"; token = this.#take()) {
      const name = plain(token.text);
      const words = [name];
      while (/^["\w]/.test(this.#peek()?.text ?? "")) words.push(plain(this.#take()?.text ?? ""));
      if (/^[=:]$/.test(this.#peek()?.text ?? "")) this.#take();
      if (this.#peek()?.text === "{") {
        this.#take();
        blocks.push({ words, body: this.body() });
      } else if (/^["\w]/.test(token.text)) {
        attributes.push({ name, value: this.#value(token.line), line: token.line });
      }
    }
    return { attributes, blocks };
  }

  /** Reads to the end of the line, or to the closing bracket if the value opens one. */
  #value(line: number): string {
    let text = "";
    let depth = 0;
    for (let token = this.#peek(); token !== null; token = this.#peek()) {
      if (depth === 0 && (token.line !== line || /^[,}]$/.test(token.text))) break;
      if (/^[[({]$/.test(token.text)) depth++;
      if (/^[\])}]$/.test(token.text)) depth--;
      text += plain(token.text);
      this.#next++;
    }
    return text;
  }

  #peek(): Token | null {
    return this.#tokens[this.#next] ?? null;
  }

  #take(): Token | null {
    return this.#tokens[this.#next++] ?? null;
  }
}

function plain(token: string): string {
  if (token.startsWith("<<")) return token.split("\n").slice(1, -1).join("\n");
  return token.startsWith('"') ? token.slice(1, -1) : token;
}
