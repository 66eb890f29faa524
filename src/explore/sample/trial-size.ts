/** Lowers the rates and the duration of a scenario that can spare them, and says by how much. */

import type { Fault } from "../../faults/plan.ts";
import { atRate } from "../../scenario/clients/throughput.ts";
import { scaleOf } from "../../scenario/cluster/timeouts.ts";
import { GUARANTEED } from "../../scenario/requirement.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import {
  formatDuration,
  MILLISECOND,
  type Micros,
  parseDuration,
  SECOND,
} from "../../sim/index.ts";
import { EVENTS_OF_A_RECORD, sizeOf } from "../../trial/assemble/size.ts";
import { conditionsFor } from "../../trial/failure/requirements.ts";
import { aspectsOf } from "../../trial/gate/conditions.ts";

type Producer = Scenario["producers"][number];

export interface Reduced {
  readonly scenario: Scenario;
  /** Each completes "the trials run". */
  readonly reductions: readonly string[];
}

/** An idle node of the cluster takes about this many events per second, with Kafka's timeouts. */
const IDLE_EVENTS = 15;
const EVENTS_OF_A_TRANSFER = 60;
/** Timers do not shrink with a scenario, so the harm of its own faults can depend on their times. */
const TIMELINE_FACTOR = 10;

/** True if the answer depends on the amount of load, because of a capacity or a condition such as lag. */
export function needsWholeLoad(scenario: Scenario): boolean {
  const aspects = aspectsOf(conditionsFor(scenario));
  return scenario.capacity !== undefined || aspects.some((aspect) => !GUARANTEED.includes(aspect));
}

export function durationOf({ duration }: Pick<Scenario, "duration">): Micros {
  return parseDuration(duration) as Micros;
}

export function timeOf({ at }: { readonly at: string }): Micros {
  return parseDuration(at) as Micros;
}

/** The time by which the faults have started, and those that heal by themselves have ended. */
export function endOf(faults: readonly Fault[]): Micros {
  return Math.max(0, ...faults.map(({ at, duration }) => at + (duration ?? 0)));
}

/** Half of `events` are for the idle cluster, and half for its load. Listed faults get more time. */
export function reduced(whole: Scenario, events: number): Reduced {
  const short = shortened(whole, Math.ceil(events / 2 / idleEventsOf(whole)) * SECOND);
  const scenario = thinned(short, events / 2);
  return { scenario, reductions: reductionsOf(whole, [scenario]) };
}

/** Compresses a scenario that takes longer than `usual`, or far longer if it has faults or actions. */
export function shortened(scenario: Scenario, usual: Micros): Scenario {
  const longest = hasTimeline(scenario) ? usual * TIMELINE_FACTOR : usual;
  const fits = durationOf(scenario) <= longest || needsWholeLoad(scenario);
  return fits ? scenario : compressed(scenario, longest);
}

/** Describes the shortest and the lightest of the scenarios that stand for `whole`. */
export function reductionsOf(whole: Scenario, scenarios: readonly Scenario[]): string[] {
  const duration = Math.min(...scenarios.map(durationOf));
  const share = Math.min(...scenarios.map((scenario) => shareOfLoad(whole, scenario)));
  return [
    duration < durationOf(whole) && `in ${roughly(duration)} instead of ${whole.duration}`,
    share < 1 && `at ${Math.min(99, Math.ceil(100 * share))}% of the load`,
  ].filter((text) => text !== false);
}

/** Compares the rates of the clients that both have. A list of records counts by its length. */
function shareOfLoad(whole: Scenario, lighter: Scenario): number {
  const rateOf = ({ producers, transfers, zookeeperClients }: Scenario): number => {
    const listed = (index: number): number => whole.producers[index]?.sends?.length ?? 0;
    const rates = producers
      .slice(0, whole.producers.length)
      .map(({ count, rate, sends }, index) =>
        sends ? (Math.min(sends.length, listed(index)) * SECOND) / durationOf(whole) : count * rate,
      );
    const others = [transfers, whole.zookeeperClients && zookeeperClients];
    return [...rates, ...others.map((own) => (own ? own.count * own.rate : 0))].reduce(
      (sum, rate) => sum + rate,
    );
  };
  return rateOf(whole) === 0 ? 1 : rateOf(lighter) / rateOf(whole);
}

function roughly(duration: Micros): string {
  const seconds = Math.round(duration / SECOND);
  return seconds < 300 ? `${seconds}s` : `about ${Math.round(seconds / 60)}m`;
}

function hasTimeline({ faults, admin }: Scenario): boolean {
  return faults.length + admin.length > 0;
}

function idleEventsOf({ cluster, timeouts }: Scenario): number {
  const nodes = cluster.brokers + (cluster.controllers ?? cluster.zookeeper);
  return nodes * IDLE_EVENTS * Math.sqrt(scaleOf("default") / scaleOf(timeouts));
}

function loadEventsOf(scenario: Scenario): number {
  const { transfers, zookeeperClients: clients } = scenario;
  const perSecond =
    (transfers ? transfers.count * transfers.rate * EVENTS_OF_A_TRANSFER : 0) +
    (clients ? clients.count * clients.rate * EVENTS_OF_A_RECORD : 0);
  const factor = scenario.streams === undefined ? 1 : 3;
  const ofRecords = factor * sizeOf(scenario).records * EVENTS_OF_A_RECORD;
  return ofRecords + (perSecond * durationOf(scenario)) / SECOND;
}

/** Everything happens in the same order, but sooner. A fault that fits keeps its length. */
function compressed(scenario: Scenario, duration: Micros): Scenario {
  const factor = duration / durationOf(scenario);
  const scaled = (time: Micros): Micros => Math.floor((time * factor) / MILLISECOND) * MILLISECOND;
  const sooner = <Timed extends { readonly at: string }>(timed: Timed): Timed => ({
    ...timed,
    at: formatDuration(scaled(timeOf(timed))),
  });
  return {
    ...scenario,
    duration: formatDuration(duration),
    faults: scenario.faults.map((fault) => ({
      ...fault,
      at: scaled(fault.at),
      duration: fault.duration && Math.min(fault.duration, duration),
    })),
    admin: scenario.admin.map(sooner),
    producers: scenario.producers.map((producer) => ({
      ...producer,
      ...(producer.start && { start: sooner({ at: producer.start }).at }),
      ...(producer.sends && { sends: producer.sends.map(sooner) }),
    })),
  };
}

/** Lowers all rates by the same factor, until the load takes about this many events. */
export function thinned(scenario: Scenario, events: number): Scenario {
  const factor = events / loadEventsOf(scenario);
  if (factor >= 1 || needsWholeLoad(scenario)) return scenario;
  const { transfers, zookeeperClients } = scenario;
  const slower = <Client extends { readonly rate: number }>(client: Client): Client =>
    atRate(
      client,
      Math.min(client.rate, Math.max(0.1, Number((client.rate * factor).toPrecision(2)))),
    );
  const fewer = (producer: Producer): Producer =>
    producer.sends === undefined
      ? slower(producer)
      : { ...producer, sends: producer.sends.filter((_, at) => at % Math.ceil(1 / factor) === 0) };
  return {
    ...scenario,
    producers: scenario.producers.map(fewer),
    ...(transfers && { transfers: slower(transfers) }),
    ...(zookeeperClients && { zookeeperClients: slower(zookeeperClients) }),
  };
}

/** A producer with a list of records repeats it, one record at each `interval`, until the new end. */
export function withDuration(
  scenario: Scenario,
  duration: Micros,
  interval: Micros,
  keepsLoad = false,
): Scenario {
  const fitted = durationOf(scenario) > duration ? compressed(scenario, duration) : scenario;
  const producers = fitted.producers.map((producer) => {
    const { sends = [] } = producer;
    if (sends.length === 0) return producer;
    const last = sends.reduce((latest, send) => Math.max(latest, timeOf(send)), 0);
    const count = Math.max(0, Math.ceil((duration - last) / interval) - 1);
    const further = Array.from({ length: count }, (_, index) => ({
      ...(sends[index % sends.length] as (typeof sends)[number]),
      at: formatDuration(last + (index + 1) * interval),
    }));
    return { ...producer, sends: [...sends, ...further] };
  });
  const lengthened = { ...fitted, producers, duration: formatDuration(duration) };
  return keepsLoad ? lengthened : withinCapacity(lengthened, sizeOf(fitted).records);
}

/** A longer load must not give a slow consumer a backlog that the user's own `records` do not. */
function withinCapacity(scenario: Scenario, records: number): Scenario {
  const times = scenario.consumers.map(({ processing }) => parseDuration(processing) as Micros);
  const most = Math.max(records, durationOf(scenario) / (2 * Math.max(0, ...times)));
  const share = most / sizeOf(scenario).records;
  return share < 1 ? thinned(scenario, share * loadEventsOf(scenario)) : scenario;
}
