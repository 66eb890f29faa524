/** Chooses the parts of a user's scenario at which one run aims its generated faults and actions. */

import { APPLICATION } from "../../../scenario/clients/streams.ts";
import { producerNames, streamNames, transferNames } from "../../../scenario/facts.ts";
import type { Dice } from "../../../scenario/situations/schedule.ts";
import type { Topic } from "../../../scenario/situations/shape.ts";
import { domainsOf, type Layout } from "../../../trial/down/layout.ts";
import type { WorkloadNodes } from "../origins.ts";

export interface Site {
  readonly layout: Layout;
  /** The partition that takes the place of `orders-0`. The topic is undefined if the scenario has none. */
  readonly topic: Topic | undefined;
  readonly partition: number;
  /** The broker that takes the place of `b1`. */
  readonly broker: string | undefined;
  readonly clients: WorkloadNodes;
}

export function drawSite(layout: Layout, dice: Dice): Site {
  const { scenario } = layout;
  const { topics, producers, consumers, transfers, streams } = scenario;
  const anyOf = <T>(values: readonly T[]): T | undefined =>
    values.length === 0 ? undefined : dice.pick(values);
  const isWritten = ({ name }: Topic): boolean =>
    producers.some((producer) => producer.topics?.includes(name) ?? true) ||
    (transfers !== undefined && (transfers.topic ?? topics[0]?.name) === name) ||
    streams?.to === name;
  const topic = anyOf(topics.filter(isWritten)) ?? anyOf(topics);
  const readers = consumers
    .flatMap(({ count, group }) => Array<string | undefined>(count).fill(group))
    .map((group, i) => ({ name: `c${i + 1}`, group }));
  const all = [...readers, ...streamNames(scenario).map((name) => ({ name, group: APPLICATION }))];
  const reader = anyOf(all);
  const group = reader?.group ?? anyOf(all.flatMap((one) => one.group ?? []));
  const writers = producers.flatMap((_, i) => producerNames(scenario, i));
  return {
    layout,
    topic,
    partition: dice.between(0, (topic?.partitions ?? 1) - 1),
    broker: anyOf(layout.brokers),
    clients: {
      consumer: reader?.name,
      producer: anyOf([...writers, ...transferNames(scenario)]),
      coordinator: group === undefined ? undefined : `coordinator(${group})`,
    },
  };
}

/** The situations of the library aim at the first topic by themselves. */
export function onFirstPartition(site: Site): Site {
  return { ...site, topic: site.layout.scenario.topics[0], partition: 0 };
}

/** The targets of the racks and zones, such as `zone(a)`. */
export function placesOf({ layout }: Site): string[] {
  const domains = [...domainsOf(layout, "racks"), ...domainsOf(layout, "zones")];
  return [...new Set(domains.map(({ target }) => target))];
}

/**
 * Translates a target or a trigger of the generators, which know only the topic `orders` and the first brokers.
 * Returns null if it needs a topic that the scenario lacks.
 */
export function inNamesOf({ topic, partition, broker }: Site, text: string): string | null {
  if (topic === undefined && /\(orders-0\)|topic=orders\b/.test(text)) return null;
  return text
    .replace(/^b\d+(?= )/, broker ?? "any")
    .replaceAll("(orders-0)", `(${topic?.name}-${partition})`)
    .replace(/topic=orders( partition=0)?$/, (_, hasPartition) =>
      hasPartition ? `topic=${topic?.name} partition=${partition}` : `topic=${topic?.name}`,
    );
}
