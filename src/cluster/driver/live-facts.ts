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
  readonly #spec: ClusterSpec;
  readonly #topicFacts: TopicFacts[] = [];
  readonly #producerFacts: ProducerFacts[] = [];
  readonly #topics = new Map<string, object>();
  readonly #operations: Operation[] = [];

  constructor(spec: ClusterSpec) {
    this.#spec = spec;
    this.facts = { ...this.#derive([]), topics: this.#topicFacts, producers: this.#producerFacts };
  }

  addTopic(name: string, replicas: readonly (readonly number[])[], config: Settings): void {
    const replicationFactor = Math.min(...replicas.map(({ length }) => length));
    this.#topics.set(name, { name, partitions: replicas.length, replicationFactor, config });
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
    const index = this.#producerFacts.findIndex((one) => one.name === name);
    this.#producerFacts[index < 0 ? this.#producerFacts.length : index] = facts;
  }

  #refreshTopics(): void {
    this.#topicFacts.splice(0, Infinity, ...this.#derive([]).topics);
  }

  #derive(producers: readonly object[]): ClusterFacts {
    const growing = { topics: [...this.#topics.values()], admin: this.#operations, producers };
    return clusterFacts({ ...this.#spec, ...growing, consumers: [], apps: [] } as never);
  }
}
