/**
 * Follows the clients until they use the partitions that an operator has added. A client learns of
 * them only from its next metadata, which can take `metadata.max.age.ms`.
 */
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { producerNames } from "../../scenario/facts.ts";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";
import { partitionName } from "../../workloads/history-recorder.ts";
import { type ClientParts, subscriptionOf, type TopicLoad, topicsOf } from "../assemble/clients.ts";
import type { UnusedPartitions } from "../outcome/work.ts";

const MAX_AGE = "metadata.max.age.ms";

/** A producer or a group that has yet to use the added partitions. */
interface Awaited {
  readonly name: string;
  /** It should have by then, so the load waits no longer. */
  readonly until: Micros;
}

/** The latest change of a topic's partition count. */
interface Growth {
  count: number;
  /** The names of the added partitions. It is emptied once one of them has had a record. */
  unused: Set<string>;
  /** The load waits this long for that record. */
  until: Micros;
  producers: Awaited[];
  groups: Awaited[];
}

export class AddedPartitions {
  /** When a producer last learned of added partitions. */
  usedAt: Micros = -Infinity;
  /** When a group last had all of them assigned. */
  assignedAt: Micros = -Infinity;
  readonly #clients: ClientParts;
  readonly #patience: Micros;
  readonly #topics: ReadonlyMap<TopicLoad, Growth>;
  /** The topics that the user's own actions change. The load waits only for these. */
  readonly #planned: ReadonlySet<string>;
  /** How many of the load's records have been looked at. */
  #seen = 0;
  #now: Micros = 0;

  /** Returns null if none of the actions can change the partitions of a topic under load. */
  static of(
    clients: ClientParts,
    planned: readonly AdminEntry[],
    patience: Micros,
  ): AddedPartitions | null {
    const names = resizedBy(clients.scenario.admin);
    const topics = clients.load.filter(({ name }) => names.has(name));
    return topics.length === 0
      ? null
      : new AddedPartitions(clients, topics, resizedBy(planned), patience);
  }

  private constructor(
    clients: ClientParts,
    topics: readonly TopicLoad[],
    planned: ReadonlySet<string>,
    patience: Micros,
  ) {
    this.#clients = clients;
    this.#planned = planned;
    this.#patience = patience;
    this.#topics = new Map(topics.map((topic) => [topic, unchanged(topic.partitions)]));
  }

  get isAwaited(): boolean {
    return this.#awaited.length > 0;
  }

  get #awaited(): [TopicLoad, Growth][] {
    return [...this.#topics].filter(([{ name }]) => this.#planned.has(name));
  }

  /** What the producers have yet to do, as the end of a sentence. */
  get awaitedWrites(): string | undefined {
    for (const [{ name }, { producers, unused, until }] of this.#awaited) {
      const producer = producers[0]?.name;
      if (producer !== undefined)
        return `before ${producer} had noticed the new partitions of ${name} (${MAX_AGE})`;
      if (unused.size > 0 && this.#now < until)
        return `before a record was sent to the new partitions of ${name}`;
    }
    return undefined;
  }

  /** The same for the groups. */
  get awaitedReads(): string | undefined {
    for (const [{ name }, { groups }] of this.#awaited) {
      const group = groups[0]?.name;
      if (group !== undefined)
        return `before ${group} had noticed the new partitions of ${name} (${MAX_AGE})`;
    }
    return undefined;
  }

  get unused(): UnusedPartitions[] {
    return [...this.#topics].flatMap(([{ name }, { unused, producers }]) =>
      unused.size > 0 ? { topic: name, isUnnoticed: producers.length > 0 } : [],
    );
  }

  look(now: Micros): void {
    const { recorder, cluster } = this.#clients;
    const { partition: sentTo } = recorder.load;
    this.#now = now;
    for (const [topic, growth] of this.#topics) {
      const { deletions, topics } = cluster.view;
      const isGone = deletions.has(topic.name) || !topics.get(topic.name)?.length;
      if (topic.partitions > growth.count) Object.assign(growth, this.#grown(topic, growth.count));
      else if (topic.partitions < growth.count || isGone)
        Object.assign(growth, unchanged(topic.partitions));
      for (let i = this.#seen; i < sentTo.length && growth.unused.size > 0; i++)
        if (growth.unused.has(sentTo[i] as string)) growth.unused.clear();
      const [producers, groups] = [growth.producers, growth.groups].map((all) =>
        all.filter(({ until }) => now < until),
      ) as [Awaited[], Awaited[]];
      growth.producers = producers.filter(({ name }) => this.#isUnaware(name, topic));
      growth.groups = groups.filter(({ name }) => this.#isUnassigned(name, topic));
      if (!this.#planned.has(topic.name)) continue;
      if (growth.producers.length < producers.length) this.usedAt = now;
      if (growth.groups.length < groups.length) this.assignedAt = now;
      if (producers.length > 0) growth.until = now + this.#patience;
    }
    this.#seen = sentTo.length;
  }

  #grown(topic: TopicLoad, before: number): Growth {
    const { scenario } = this.#clients;
    const deadline = (age: unknown): Micros =>
      this.#now + Number(age) * MILLISECOND + this.#patience;
    // A list of `sends` names its partitions.
    const producers = scenario.producers.flatMap(({ sends, topics, config }, i) => {
      if (sends !== undefined || !topicsOf(this.#clients, topics).includes(topic)) return [];
      const until = deadline(config[MAX_AGE] ?? PRODUCER_DEFAULTS[MAX_AGE]);
      return producerNames(scenario, i).map((name) => ({ name, until }));
    });
    if (producers.length === 0) return unchanged(topic.partitions);
    const groups = scenario.consumers.flatMap(({ group, count, topics, config }) =>
      group !== undefined && count > 0 && subscriptionOf(scenario, topics).includes(topic.name)
        ? { name: group, until: deadline(config[MAX_AGE] ?? CONSUMER_DEFAULTS[MAX_AGE]) }
        : [],
    );
    const added = Array.from({ length: topic.partitions - before }, (_, i) => before + i);
    const unused = new Set(added.map((partition) => partitionName(topic.name, partition)));
    return { count: topic.partitions, unused, until: this.#now, producers, groups };
  }

  /** A producer that is down or has no metadata will start with the present partitions. */
  #isUnaware(producer: string, { name, partitions }: TopicLoad): boolean {
    const known = this.#clients.recorder.load.partitionsKnown.get(producer)?.(name);
    return known !== undefined && known < partitions;
  }

  #isUnassigned(group: string, { name, partitions }: TopicLoad): boolean {
    const assigned = [...this.#clients.readers.consumers.values()]
      .filter(({ reader, isInGroup }) => isInGroup && reader === group)
      .flatMap(({ consumer }) => consumer.assignment())
      .flatMap(({ topic, partition }) => (topic === name ? partition : []));
    return new Set(assigned).size < partitions;
  }
}

function resizedBy(actions: readonly AdminEntry[]): Set<string> {
  return new Set(
    actions.flatMap((entry) => entry["add-partitions"] ?? entry["create-topic"] ?? []),
  );
}

function unchanged(count: number): Growth {
  return { count, unused: new Set(), until: 0, producers: [], groups: [] };
}
