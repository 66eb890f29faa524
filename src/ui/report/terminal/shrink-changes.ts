/** Sums up how a shrunk scenario differs from the original, apart from its faults. */

import { formatDifferences, type ShrinkDifference } from "../../../analysis/shrink/differences.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { plural } from "./text.ts";

const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b, 0);

const SIZES: { readonly [noun: string]: (scenario: Scenario) => number } = {
  broker: ({ cluster }) => cluster.brokers,
  controller: ({ cluster }) => cluster.controllers ?? 0,
  "ZooKeeper server": ({ cluster }) => (cluster.controllers === undefined ? cluster.zookeeper : 0),
  partition: ({ topics }) => sum(topics.map(({ partitions }) => partitions)),
  producer: ({ producers }) => sum(producers.map(({ count }) => count)),
  consumer: ({ consumers }) => sum(consumers.map(({ count }) => count)),
  "operator action": ({ admin }) => admin.length,
};

/** More settings than this are counted. */
const SETTINGS_NAMED = 2;

/** For example `1 partition instead of 2, no consumer, 5s instead of 15s`. Empty if nothing changed. */
export function formatChanges(
  original: Scenario,
  shrunk: Scenario,
  differences: readonly ShrinkDifference[],
): string {
  const sizes = Object.entries(SIZES).flatMap(([noun, sizeOf]) => {
    const [before, after] = [sizeOf(original), sizeOf(shrunk)];
    if (before === after) return [];
    return after === 0 ? `no ${noun}` : `${plural(after, noun)} instead of ${before}`;
  });
  const [before, after] = [original.duration, shrunk.duration];
  const settings = differences.filter(({ path }) => path.slice(0, -1).some(isSettings));
  const named = formatDifferences(settings.map((one) => ({ ...one, path: one.path.slice(-1) })));
  return [
    ...sizes,
    ...(before === after ? [] : [`${after} instead of ${before}`]),
    ...(settings.length > SETTINGS_NAMED ? [plural(settings.length, "setting")] : named),
  ].join(", ");
}

function isSettings(key: string | number): boolean {
  return /config$/i.test(String(key));
}
