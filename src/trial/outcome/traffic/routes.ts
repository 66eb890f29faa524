/** Records the broker to which one client sent its Produce and Fetch requests for each partition. */
import type { RequestFrame } from "../../../model/protocol/frame.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { FetchResponse } from "../../../protocol/messages/data.ts";
import type { Micros } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import { partitionOfKey, topicOfKey } from "../records/topic-incarnations.ts";

export interface Route {
  readonly at: Micros;
  readonly broker: string;
  /** True if the leader has sent the consumer to this follower. */
  readonly isPreferred?: true;
}

export class Routes {
  /** The changes, by topic and then by partition. */
  readonly #topics = new Map<string, Route[][]>();
  /** The changes of the broker that the client asked for metadata. */
  readonly metadata: Route[] = [];

  note({ api, body }: RequestFrame, broker: string, at: Micros): void {
    if (api === "Fetch") {
      for (const { topic, partitions } of body.topics)
        for (const { partition } of partitions) this.#add(topic, partition, broker, at);
    } else if (api === "Produce") {
      for (const { name, partitionData } of body.topicData)
        for (const { index } of partitionData) this.#add(name, index, broker, at);
    } else if (api === "Metadata" && this.metadata.at(-1)?.broker !== broker)
      this.metadata.push({ at, broker });
  }

  noteRedirects({ responses }: FetchResponse, at: Micros): void {
    for (const { topic, partitions } of responses) {
      for (const { partitionIndex, preferredReadReplica: broker = -1 } of partitions) {
        if (broker >= 0)
          this.#topics
            .get(topic)
            ?.[partitionIndex]?.push({ at, broker: brokerName(broker), isPreferred: true });
      }
    }
  }

  #add(topic: string, partition: number, broker: string, at: Micros): void {
    const routes = (listOf(this.#topics, topic)[partition] ??= []);
    if (routes.at(-1)?.broker !== broker) routes.push({ at, broker });
  }

  /** Returns the partitions whose last request by then had gone to this broker. */
  to(broker: string, at: Micros): string[] {
    return [...this.#topics].flatMap(([topic, partitions]) =>
      partitions.flatMap((routes, index) =>
        routes.findLast((route) => route.at <= at)?.broker === broker ? `${topic}-${index}` : [],
      ),
    );
  }

  /** The partitions that the client has ever sent a request for. */
  get partitions(): string[] {
    return [...this.#topics].flatMap(([topic, partitions]) =>
      partitions.flatMap((_, index) => `${topic}-${index}`),
    );
  }

  of(partition: string): readonly Route[] {
    return this.#topics.get(topicOfKey(partition))?.[partitionOfKey(partition)] ?? [];
  }
}
