/** Creates the clients of the workloads, which are the model's unless a scenario has `clients:`. */

import type {
  Consumer,
  Producer,
  RebalanceListener,
  TopicPartition,
} from "../model/clients/api.ts";
import { type ConsumerOptions, createConsumer } from "../model/clients/consumer/consumer.ts";
import type { WantedTopics } from "../model/clients/consumer/group/topics.ts";
import { KafkaProducer, type ProducerOptions } from "../model/clients/producer/producer.ts";
import type { Flow, ProcessFactory, SimNode } from "../sim/index.ts";

export type WorkloadProducer = Omit<
  Producer<string, string>,
  "sendOffsetsToTransaction" | "leave"
> & {
  /** The topic's partition count in the client's metadata, or undefined while it has none. */
  partitionsKnown(topic: string): number | undefined;
  /** Only the model's producer has sends that wait for one another. */
  failBlocked?(): void;
};

export type WorkloadConsumer = Pick<
  Consumer<string | null, string | null>,
  | "assign"
  | "assignment"
  | "poll"
  | "position"
  | "leave"
  | "generation"
  | "hasFailed"
  | "knownBrokers"
> & {
  /** Only the model's consumer gets a pattern. */
  subscribe(topics: WantedTopics, listener: Required<RebalanceListener>): void;
  commitSync(): Flow<void>;
  /** The offset that a real library was fetching from when its last poll began, if that poll was empty. */
  drainedTo?(partition: TopicPartition): number | undefined;
  /** Only the model's consumer has this. */
  commitAsync?(): void;
  /** Only the model's consumer seeks. */
  seekToBeginning?: Consumer<unknown, unknown>["seekToBeginning"];
  seek?: Consumer<unknown, unknown>["seek"];
};

export interface ClientFactory {
  producer(options: ProducerOptions<string, string>): WorkloadProducer;
  consumer(options: ConsumerOptions<string | null, string | null>): WorkloadConsumer;
}

/** Clients that need a process of their own next to each workload. */
export interface ClientLibrary extends ClientFactory {
  addNode(name: string, workload: ProcessFactory): SimNode;
}

export const MODEL_CLIENTS: ClientFactory = {
  producer: (options) => new KafkaProducer(options),
  consumer: createConsumer,
};
