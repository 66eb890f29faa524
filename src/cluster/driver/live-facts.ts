/**
 * The configuration facts of a cluster whose topics and producers are added while it runs. They are
 * derived like those of a scenario, from a scenario that grows with each operation.
 */
import type { ClusterFacts, ProducerFacts, TopicFacts } from "../../checks/invariants/index.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { ClusterSpec } from "../backend.ts";
import type { Settings } from "./types.ts";

type Operation = Partial<Scenario["admin"][number]>;

export class LiveFacts {
  readonly facts: ClusterFacts;
  /** Its topics and admin operations change in place. It has no clients and no faults. */
  readonly scenario: Scenario;
  readonly #topicFacts: TopicFacts[] = [];
  readonly #producerFacts: ProducerFacts[] = [];
  readonly #topics: { readonly name: string }[] = [];
  readonly #operations: Operation[] = [];

  constructor(spec: ClusterSpec) {
    const growing = { topics: this.#topics, admin: this.#operations };
    const unused = { producers: [], consumers: [], apps: [], faults: [] };
    this.scenario = { ...spec, ...growing, ...unused } as never;
    this.facts = { ...this.#derive([]), topics: this.#topicFacts, producers: this.#producerFacts };
  }

  addTopic(name: string, replicas: readonly { readonly length: number }[], config: Settings): void {
    const replicationFactor = Math.min(...replicas.map(({ length }) => length));
    const topic = { name, partitions: replicas.length, replicationFactor, config };
    putByName(this.#topics, topic);
    this.#refreshTopics();
  }

  /** Records an admin operation that may weaken a topic's guarantees. */
  addOperation(operation: Operation): void {
    this.#operations.push(operation);
    this.#refreshTopics();
  }

  /** Replaces an earlier producer of the same name. */
  setProducer(name: string, config: Settings): void {
    const facts = { ...(this.#derive([{ count: 1, config }]).producers[0] as ProducerFacts), name };
    putByName(this.#producerFacts, facts);
  }

  #refreshTopics(): void {
    this.#topicFacts.splice(0, Infinity, ...this.#derive([]).topics);
  }

  #derive(producers: readonly object[]): ClusterFacts {
    return clusterFacts({ ...this.scenario, producers } as never);
  }
}

function putByName<Item extends { readonly name: string }>(items: Item[], item: Item): void {
  const index = items.findIndex(({ name }) => name === item.name);
  items[index < 0 ? items.length : index] = item;
}
