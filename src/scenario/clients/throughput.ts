/**
 * Turns a producer's `throughput` into a `padding` and a `rate`.
 *
 * The resolved scenario has all three. A twin or a shrunk trial therefore sends records of the same size,
 * even if it lacks the limit that decided that size.
 */
import { formatSize } from "../../util/format-size.ts";
import { grouped } from "../../util/numbers.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";
import { valueAt } from "../unapplied/unapplied.ts";
import { configsOf, FRAMING, fillingFetches, sizeBoundOf, topicsWrittenBy } from "./record-size.ts";

type Producer = Scenario["producers"][number];

/** The highest `rate` that a scenario accepts. */
const MOST_RECORDS = 100_000;
/** A compacted topic needs keys. This many reach every partition, and few records replace each other. */
const KEYS_IF_COMPACTED = 1_000_000;

/** `written` is the scenario before its defaults. `refuse` returns the error to throw. */
export function withRecordSizes(
  scenario: Scenario,
  written: unknown,
  refuse: (complaints: readonly Complaint[]) => Error,
): Scenario {
  if (scenario.producers.every(({ throughput }) => throughput === undefined)) return scenario;
  const keyed = scenario.producers.map((producer, i) =>
    producer.throughput === undefined || valueAt(written, ["producers", i, "keys"]) !== undefined
      ? producer
      : { ...producer, keys: isCompacted(scenario, producer) ? KEYS_IF_COMPACTED : 0 },
  );
  const producers = keyed.map((producer, i) => {
    const { throughput } = producer;
    if (throughput === undefined) return producer;
    const fail = (message: string): Error =>
      refuse([{ path: ["producers", i, "throughput"], message }]);
    const { bytes, because } =
      producer.padding > 0
        ? { bytes: producer.padding, because: "padding" }
        : sizeBoundOf({ ...scenario, producers: keyed }, i, throughput);
    if (bytes < 1)
      throw fail(`expected ${because} to allow more than ${FRAMING} bytes. Use rate instead`);
    const padding = producer.padding || fillingFetches(scenario, bytes);
    const rate = throughput / padding;
    if (rate <= MOST_RECORDS) return { ...producer, rate, padding };
    throw fail(
      `expected at most ${formatSize(padding * MOST_RECORDS)}/s: because of ${because}, a record has only ${formatSize(padding)}, and a producer sends at most ${grouped(MOST_RECORDS)} a second`,
    );
  });
  return { ...scenario, producers };
}

/** Changes the rate of resolved clients. A throughput follows, and its records keep their size. */
export function atRate<Clients extends { readonly rate: number }>(
  clients: Clients & Partial<Pick<Producer, "throughput" | "padding">>,
  rate: number,
): Clients {
  const { throughput: before, padding = 1 } = clients;
  if (before === undefined) return { ...clients, rate };
  const throughput = Math.max(1, Math.round(rate * padding));
  return { ...clients, throughput, rate: throughput / padding };
}

/** Finds what would keep the records of a `throughput` from having their size. */
export function throughputComplaints(scenario: Scenario): Complaint[] {
  return scenario.producers.flatMap((producer, i): Complaint[] => {
    if (producer.throughput === undefined) return [];
    const complaint = (field: string, message: string): Complaint[] => [
      { path: ["producers", i, field], message },
    ];
    const given = (["key", "value", "headers"] as const).find((field) => field in producer);
    if (given !== undefined)
      return complaint(given, `expected no ${given} with throughput, which makes its own records`);
    if (producer.sends !== undefined && producer.padding === 0)
      return complaint("throughput", "expected either throughput or sends");
    if (scenario.clients !== undefined)
      return complaint("throughput", "expected rate, because a real client library is in use");
    return isCompressed(scenario, producer)
      ? complaint("throughput", "expected rate, because the brokers would compress its records")
      : [];
  });
}

function isCompacted(scenario: Scenario, producer: Producer): boolean {
  return topicsWrittenBy(scenario, producer)
    .flatMap((topic) => configsOf(scenario, topic))
    .some((config) => config["cleanup.policy"].includes("compact"));
}

/** Only real brokers get these properties. Padding compresses to almost nothing. */
function isCompressed(scenario: Scenario, producer: Producer): boolean {
  const { properties, brokerProperties = {} } = scenario.cluster;
  const ofBrokers = [properties, ...Object.values(brokerProperties)];
  return topicsWrittenBy(scenario, producer).some((topic) =>
    ofBrokers.some((broker) => {
      const codec = { ...broker, ...topic.properties }["compression.type"] ?? "producer";
      return codec !== "producer" && codec !== "uncompressed";
    }),
  );
}
