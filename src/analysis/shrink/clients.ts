/** Shrinks the clients: consumers, producers, records, keys and irrelevant settings. */

import { ANY_NUMBER_OPEN } from "../../workloads/produce.ts";
import {
  type Case,
  mapSends,
  type PlacedSend,
  type Producer,
  sendsOf,
  withScenario,
  withSends,
} from "./case.ts";
import { withoutExistingData } from "./existing-data.ts";
import { type Best, leaveOut, type Search, tryCase } from "./search.ts";
import { describeConfig } from "./settings.ts";
import { renumber } from "./topology.ts";

export function* cutConsumers(best: Best): Search {
  const { consumers } = best.case.scenario;
  const all = consumers.map((_, i) => i);
  // The indexes refer to the original consumers, so build each candidate from the original case.
  const origin = best.case;
  return yield* leaveOut(all, (kept) => keepConsumers({ ...origin, seed: best.case.seed }, kept));
}

function keepConsumers(from: Case, kept: readonly number[]): Case {
  const { consumers } = from.scenario;
  const rest = consumers.filter((_, i) => kept.includes(i));
  const numbers = new Map(kept.map((old, i) => [old + 1, i + 1]));
  return renumber(withScenario(from, { consumers: rest }), "c", numbers);
}

/** Removes the transactional clients, whose topics would otherwise keep their brokers in the trial. */
export function* cutTransfers(best: Best): Search {
  const { transfers, ...scenario } = best.case.scenario;
  if (transfers === undefined) return false;
  return yield* tryCase(renumber({ ...best.case, scenario }, "t", new Map()));
}

/** Removes ZooKeeper's clients from the last one down, and then halves the rate of the others. */
export function* cutZooKeeperClients(best: Best): Search {
  const original = best.case.scenario.zookeeperClients;
  if (original === undefined) return false;
  let clients = original;
  while (clients.count > 1) {
    const fewer = { ...clients, count: clients.count - 1 };
    const numbers = new Map(Array.from({ length: fewer.count }, (_, i) => [i + 1, i + 1]));
    const candidate = withScenario(best.case, { zookeeperClients: fewer });
    if (!(yield* tryCase(renumber(candidate, "zkc", numbers)))) break;
    clients = fewer;
  }
  while (clients.rate > 1) {
    const slower = { ...clients, rate: Math.ceil(clients.rate / 2) };
    if (!(yield* tryCase(withScenario(best.case, { zookeeperClients: slower })))) break;
    clients = slower;
  }
  return clients !== original;
}

export function* cutRecords(best: Best, others: number): Search {
  const placed = sendsOf(best.case);
  if (placed.length === 0) return yield* cutIdleProducers(best);
  const origin = best.case;
  const build = (kept: readonly PlacedSend[]) =>
    withSends({ ...origin, seed: best.case.seed }, kept);
  let changed = yield* leaveOut(placed, build, others);
  if (yield* cutIdleProducers(best)) changed = true;
  if (yield* mergeProducers(best)) changed = true;
  return changed;
}

/** Removes producers that send nothing. */
function* cutIdleProducers(best: Best): Search {
  const { producers } = best.case.scenario;
  const busy: number[] = [];
  producers.forEach(({ sends }, i) => {
    if (sends === undefined || sends.length > 0) busy.push(i);
  });
  if (busy.length === producers.length) return false;
  return yield* tryCase(keepProducers(best.case, busy));
}

/** Keeps the given producer groups. A group of several producers is not split. */
function keepProducers(from: Case, kept: readonly number[]): Case {
  const numbers = new Map<number, number>();
  let before = 0;
  let after = 0;
  from.scenario.producers.forEach(({ count }, i) => {
    for (let j = 0; j < count; j++) {
      before++;
      if (kept.includes(i)) numbers.set(before, ++after);
    }
  });
  const producers = from.scenario.producers.filter((_, i) => kept.includes(i));
  return renumber(withScenario(from, { producers }), "p", numbers);
}

/** Merges several producers into one, unless their records would get other guarantees. */
function* mergeProducers(best: Best): Search {
  const { producers } = best.case.scenario;
  const first = producers[0];
  if (first === undefined || producers.length < 2) return false;
  if (producers.some(({ sends }) => sends === undefined)) return false;
  if (new Set(producers.map(({ config }) => describeConfig(config, "premises"))).size > 1)
    return false;
  const all = sendsOf(best.case).map(({ send }) => ({ producer: 0, send }));
  return yield* tryCase(keepProducers(withSends(best.case, all), [0]));
}

/** Resets fields to their defaults, first those that have no effect and then those that might. */
export function* plainClients(best: Best): Search {
  const { producers, consumers } = best.case.scenario;
  const plain = producers.map((group): Producer => {
    if (group.sends === undefined) return group;
    const { topics: _, throughput: __, ...rest } = group;
    return { ...rest, rate: 50, keys: 10, maxOpen: ANY_NUMBER_OPEN, padding: 0 };
  });
  const differs = plain.some((group, i) => JSON.stringify(group) !== JSON.stringify(producers[i]));
  let changed = false;
  if (differs && (yield* tryCase(withScenario(best.case, { producers: plain })))) changed = true;
  if (consumers.some(({ reassignEvery }) => reassignEvery !== undefined)) {
    const always = consumers.map(({ reassignEvery: _, ...rest }) => rest);
    if (yield* tryCase(withScenario(best.case, { consumers: always }))) changed = true;
  }
  if (yield* withoutExistingData(best)) changed = true;
  if (sendsOf(best.case).some(({ send }) => send.key !== undefined)) {
    const keyless = mapSends(best.case, ({ at, to }) => ({ at, to }));
    if (yield* tryCase(keyless)) changed = true;
  }
  return changed;
}
