/** Writes and reads records in Confluent's wire format: a zero, the schema's ID in four bytes, and the data. */

import type { Bytes, Record } from "../../../../src/protocol/records.ts";
import {
  type RecordPart,
  schemaFileOf,
} from "../../../../src/scenario/applications/record-schemas.ts";
import { type Requirement, untested } from "../../../../src/scenario/requirement.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";
import { ScenarioError } from "../../../../src/scenario/scenario-error.ts";
import type { World } from "../../../../src/sim/index.ts";
import { getOrCreate } from "../../../../src/util/maps.ts";
import { jsonOf } from "../../../../src/util/or-else.ts";
import type { Encoders } from "../../../../src/workloads/produce.ts";
import { SchemaRegistry } from "../neighbors/schema-registry.ts";
import type { Secrets } from "../secrets.ts";
import type { RecordsByTopic, TopicRecord } from "../topic-records.ts";
import type { Codec, SchemaFormats } from "./codec.ts";

const ID_SHIFTS = [24, 16, 8, 0];
const HEADER_LENGTH = 1 + ID_SHIFTS.length;

export class RecordSchemas {
  readonly registry = new SchemaRegistry((id) => this.#codec(id).serialized?.());
  readonly untested = new Map<string, Requirement>();
  readonly #scenario: Scenario;
  readonly #formats: SchemaFormats;
  readonly #codecs = new Map<number, Codec>();
  /** The records of the final reads, by position. Their text does not determine their bytes. */
  readonly #read = new Map<string, Record>();

  constructor(world: World, scenario: Scenario, formats: SchemaFormats) {
    this.#formats = formats;
    this.#scenario = scenario;
    const hasSchemas = scenario.producers.some((group) => group.keySchema ?? group.valueSchema);
    if (!hasSchemas && scenario.http?.schemaRegistry === undefined) return;
    world.observers.on("RecordsPolled", ({ consumer, topic, partition, offsets, records }) => {
      if (consumer !== "final") return;
      for (const [i, record] of records.entries())
        this.#read.set(`${topic}-${partition}@${offsets[i]}`, record);
    });
  }

  /** Registers the schemas of an entry of `producers`. It and its encoders throw ScenarioError. */
  encodersOf(index: number, topics: readonly { readonly name: string }[]): Encoders {
    const encoderOf = (part: RecordPart): Encoders[RecordPart] => {
      const written = this.#scenario.producers[index]?.[`${part}Schema`];
      if (written === undefined) return undefined;
      const { path, message } = schemaFileOf(written);
      const explained = <T>(field: string, work: () => T): T => {
        try {
          return work();
        } catch (error) {
          throw new ScenarioError(
            path,
            null,
            `producers[${index}].${field}`,
            (error as Error).message,
          );
        }
      };
      const source = explained(`${part}Schema`, () => this.#formats.read(path));
      const codec = explained(`${part}Schema`, () => this.#formats.codec(source));
      const [id = 0] = topics.map(({ name }) => this.registry.add(`${name}-${part}`, source));
      const header = String.fromCharCode(0, ...ID_SHIFTS.map((shift) => (id >> shift) & 0xff));
      return (text) => {
        const data = /^\s*[{["]/.test(text) ? (jsonOf(text) ?? text) : text;
        return header + explained(part, () => codec.encode(data, message));
      };
    };
    return { key: encoderOf("key"), value: encoderOf("value") };
  }

  /** Adds `decoded` to each record that names a registered schema. */
  withDecoded(records: RecordsByTopic, secrets: Secrets): RecordsByTopic {
    if (this.#read.size === 0) return records;
    const decoded = (topic: string, record: TopicRecord): TopicRecord => {
      const raw = this.#read.get(`${topic}-${record.partition}@${record.offset}`);
      const [key, value] = [raw?.key, raw?.value].map((bytes) =>
        this.#decode(topic, secrets.records.restore(bytes ?? "")),
      );
      if (key === undefined && value === undefined) return record;
      const text = JSON.stringify({ key, value }, (_, part) =>
        typeof part === "string" ? secrets.maskCredentials(part) : part,
      );
      return { ...record, decoded: JSON.parse(text) };
    };
    return new Map(
      [...records].map(([topic, list]) => [topic, list.map((record) => decoded(topic, record))]),
    );
  }

  #decode(topic: string, bytes: Bytes): unknown {
    if (bytes.length < HEADER_LENGTH || bytes[0] !== "\0") return undefined;
    const id = ID_SHIFTS.reduce((sum, shift, i) => sum | (bytes.charCodeAt(1 + i) << shift), 0);
    if (!this.registry.has(id)) return undefined;
    try {
      return this.#codec(id).decode(bytes.slice(HEADER_LENGTH));
    } catch {
      // The library's message may quote a private value.
      const name = `schema ${id} in ${topic}`;
      const reason = `schema ${id} cannot decode some records in ${topic}, so their fields were not checked`;
      const remedy = `Write the records of ${topic} with the schema whose ID they carry`;
      this.untested.set(name, untested({ kind: "check", name }, { reason, remedy }));
      return undefined;
    }
  }

  #codec(id: number): Codec {
    return getOrCreate(this.#codecs, id, () => this.#formats.codec(this.registry.sourceOf(id)));
  }
}
