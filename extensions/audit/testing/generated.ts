/** Generates systems for the audit's relations. They are described without any of the audit's own types. */
import fc from "fast-check";

export interface PlainBroker {
  readonly id: number;
  readonly rack: string | null;
  readonly isController: boolean;
}

export interface PlainTopic {
  readonly name: string;
  readonly factor: number;
  /** Null for the brokers' value. */
  readonly minIsr: number | null;
  /** The broker ids of its only partition, or null if Kafka chooses them. */
  readonly replicas: readonly number[] | null;
}

export interface PlainSystem {
  readonly mode: "zookeeper" | "dedicated" | "combined";
  readonly quorum: number;
  readonly brokers: readonly PlainBroker[];
  readonly minIsr: number;
  readonly isUnclean: boolean;
  readonly offsetsFactor: number;
  readonly topics: readonly PlainTopic[];
  readonly acks: "1" | "all";
  readonly isIdempotent: boolean;
}

const TOPIC_NAMES = ["orders", "7", "a.b-c", "Z_9", "payments", "2024"];
const RACK_NAMES = ["east", "west", "eu-1a", "10"];

function shuffled<Item>(items: readonly Item[]): fc.Arbitrary<Item[]> {
  return fc.shuffledSubarray([...items], { minLength: items.length });
}

function topics(ids: readonly number[], most: number): fc.Arbitrary<PlainTopic[]> {
  const replicas = fc.shuffledSubarray([...ids], {
    minLength: 1,
    maxLength: Math.min(ids.length, 4),
  });
  const topic = fc
    .tuple(fc.constantFrom(...TOPIC_NAMES), replicas, fc.constantFrom(null, 1, 2, 3), fc.boolean())
    .map(([name, own, minIsr, isPinned]) => ({
      name,
      factor: own.length,
      minIsr,
      replicas: isPinned ? own : null,
    }));
  return fc.uniqueArray(topic, { minLength: 1, maxLength: most, selector: ({ name }) => name });
}

export function plainSystems(topicsMax: number): fc.Arbitrary<PlainSystem> {
  const cluster = fc.record({
    mode: fc.constantFrom("zookeeper", "dedicated", "combined"),
    quorum: fc.constantFrom(3, 3, 1, 5),
    ids: fc.shuffledSubarray([0, 1, 2, 3, 4, 11, 12, 40], { minLength: 2, maxLength: 6 }),
    racks: fc.option(fc.array(fc.constantFrom(...RACK_NAMES), { minLength: 6, maxLength: 6 }), {
      freq: 3,
    }),
  });
  return cluster.chain(({ mode, quorum: wanted, ids, racks }) => {
    const quorum = mode === "combined" ? Math.min(wanted, ids.length) : wanted;
    const brokers = ids.map((id, i) => ({
      id,
      rack: racks?.[i] ?? null,
      isController: mode === "combined" && i < quorum,
    }));
    return fc
      .record({
        minIsr: fc.constantFrom(1, 2),
        isUnclean: fc.boolean(),
        offsetsFactor: fc.constantFrom(Math.min(3, ids.length), 1),
        topics: topics(ids, topicsMax),
        acks: fc.constantFrom("all", "1"),
        isIdempotent: fc.boolean(),
      })
      .map((rest) => ({
        mode,
        quorum,
        brokers,
        ...rest,
        isIdempotent: rest.isIdempotent && rest.acks === "all",
      }));
  });
}

/** Generates the same system with other names and ids, and in another order. */
export function renamings(system: PlainSystem): fc.Arbitrary<PlainSystem> {
  const { brokers, topics: own } = system;
  const ids = brokers.map(({ id }) => id);
  return fc
    .tuple(
      shuffled(ids),
      shuffled(RACK_NAMES),
      shuffled(TOPIC_NAMES),
      shuffled(brokers),
      shuffled(own),
    )
    .map(([otherIds, racks, names, reordered, reorderedTopics]) => {
      const idOf = (id: number): number => otherIds[ids.indexOf(id)] as number;
      return {
        ...system,
        brokers: reordered.map((one) => ({
          ...one,
          id: idOf(one.id),
          rack: one.rack === null ? null : (racks[RACK_NAMES.indexOf(one.rack)] as string),
        })),
        topics: reorderedTopics.map((one, i) => ({
          ...one,
          name: names[i] as string,
          replicas: one.replicas?.map(idOf) ?? null,
        })),
      };
    });
}

/** Returns the system with one more safe topic, and with each of its settings weakened. */
export function noSaferThan(system: PlainSystem): PlainSystem[] {
  const factor = Math.min(3, system.brokers.length);
  const safe = { name: "0-safe", factor, minIsr: 2, replicas: null };
  return [
    { ...system, topics: [safe, ...system.topics] },
    { ...system, acks: "1", isIdempotent: false },
    { ...system, isUnclean: true },
    { ...system, minIsr: 1, topics: system.topics.map((one) => ({ ...one, minIsr: null })) },
  ];
}
