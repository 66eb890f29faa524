/** Fits a user's scenario into the events that one trial of the sample may take, and says how. */
import type { Fault } from "../../faults/plan.ts";
import { scaleOf } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import {
  formatDuration,
  MILLISECOND,
  type Micros,
  parseDuration,
  SECOND,
} from "../../sim/index.ts";
import { EVENTS_OF_A_RECORD, sizeOf } from "../../trial/assemble/size.ts";
import { plural } from "../../util/numbers.ts";

type Producer = Scenario["producers"][number];

export interface Reduced {
  readonly scenario: Scenario;
  /** Each completes "the trials run". */
  readonly reductions: readonly string[];
}

const MOST_BROKERS = 12;
const MOST_PARTITIONS = 100;
/** An idle node of the cluster takes about this many events per second, with Kafka's timeouts. */
const IDLE_EVENTS = 15;
const EVENTS_OF_A_TRANSFER = 60;
/** Timers do not shrink with a scenario, so the harm of its own faults can depend on their times. */
const TIMELINE_FACTOR = 10;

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
  const narrow = withFewerPartitions(withFewerBrokers(whole, MOST_BROKERS));
  const usual = Math.ceil(events / 2 / idleEventsOf(narrow)) * SECOND;
  const longest = hasTimeline(narrow) ? usual * TIMELINE_FACTOR : usual;
  const short = durationOf(narrow) > longest ? compressed(narrow, longest) : narrow;
  const scenario = thinned(short, events / 2);
  const { brokers } = scenario.cluster;
  const { partitions } = sizeOf(scenario);
  const share = Math.ceil((100 * loadEventsOf(scenario)) / loadEventsOf(short));
  const reductions = [
    brokers < whole.cluster.brokers && `on ${plural(brokers, "broker")}`,
    partitions < sizeOf(whole).partitions && `with ${plural(partitions, "partition")}`,
    short !== narrow && `in ${roughly(durationOf(short))} instead of ${whole.duration}`,
    share < 100 && `at ${share}% of the load`,
  ];
  return { scenario, reductions: reductions.filter((text) => text !== false) };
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

/** The highest number that follows `prefix` in the parts of a scenario that name brokers and partitions. */
function highestNamed({ faults, admin, producers, zones }: Scenario, prefix: string): number {
  const text = JSON.stringify([faults, admin, zones, producers.map(({ sends }) => sends)]);
  const numbers = text.split(prefix).map((rest) => Number(/^\d+/.exec(rest)?.[0] ?? 0));
  return numbers.reduce((highest, number) => Math.max(highest, number), 0);
}

/** It keeps the brokers that the scenario names or needs. */
export function withFewerBrokers(scenario: Scenario, most: number): Scenario {
  const { cluster, topics, admin } = scenario;
  const ids = [
    highestNamed(scenario, "b"),
    ...topics.flatMap(({ replicas = [] }) => replicas.flat()),
    ...admin.flatMap(({ to = [] }) => to),
    ...Object.keys(cluster.brokerConfig).map(Number),
  ];
  const factors = Object.entries(cluster.config).flatMap(([key, value]) =>
    key.endsWith("replication.factor") ? Number(value) : [],
  );
  const needed = Math.max(
    most,
    Math.max(...ids) - (cluster.firstBroker ?? 1) + 1,
    cluster.racks?.length ?? 0,
    ...factors,
    ...topics.map(({ replicationFactor }) => replicationFactor),
  );
  return needed >= cluster.brokers
    ? scenario
    : { ...scenario, cluster: { ...cluster, brokers: needed } };
}

/** It keeps every topic. All get the same limit, because some need equal numbers of partitions. */
function withFewerPartitions(scenario: Scenario): Scenario {
  if (sizeOf(scenario).partitions <= MOST_PARTITIONS) return scenario;
  const most = Math.max(
    Math.floor(MOST_PARTITIONS / scenario.topics.length),
    ...scenario.topics.map(({ name }) => highestNamed(scenario, `${name}-`) + 1),
  );
  const topics = scenario.topics.map((topic) => ({
    ...topic,
    partitions: Math.min(topic.partitions, most),
    ...(topic.replicas && { replicas: topic.replicas.slice(0, most) }),
  }));
  return { ...scenario, topics };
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
  if (factor >= 1) return scenario;
  const { transfers, zookeeperClients } = scenario;
  const slower = <Client extends { readonly rate: number }>(client: Client): Client => ({
    ...client,
    rate: Math.min(client.rate, Math.max(0.1, Number((client.rate * factor).toPrecision(2)))),
  });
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
export function withDuration(scenario: Scenario, duration: Micros, interval: Micros): Scenario {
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
  return withinCapacity(lengthened, sizeOf(fitted).records);
}

/** A longer load must not give a slow consumer a backlog that the user's own `records` do not. */
function withinCapacity(scenario: Scenario, records: number): Scenario {
  const times = scenario.consumers.map(({ processing }) => parseDuration(processing) as Micros);
  const most = Math.max(records, durationOf(scenario) / (2 * Math.max(0, ...times)));
  const share = most / sizeOf(scenario).records;
  return share < 1 ? thinned(scenario, share * loadEventsOf(scenario)) : scenario;
}
