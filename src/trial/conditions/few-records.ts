/** A `throughput` has few, large records, so it spares the work that is done for each record or request. */
import { effectsOf, type Fault } from "../../faults/plan.ts";
import { PRODUCER_DEFAULTS, type ProducerConfig } from "../../model/clients/config.ts";
import { acksOf, resolveProducerConfig } from "../../model/clients/producer/producer-config.ts";
import { NO_LIMIT } from "../../model/kafka/config.ts";
import { topicsWrittenBy } from "../../scenario/clients/record-size.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { brokerConfigs, producerNames } from "../../scenario/facts.ts";
import { type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import { sum } from "../../util/numbers.ts";
import { HARMLESS_ACTIONS } from "../gate/blind-spots.ts";
import type { FailOn, Lack, Trial } from "./kind.ts";
import { consumersIn } from "./unread-data.ts";

type Scenario = Trial["scenario"];
type Producer = Scenario["producers"][number];

const USE_RATE = "Give the producer a rate and a padding in place of its throughput";
/** A write takes a round trip to the leader, and another to its followers. */
const MESSAGES_OF_A_WRITE = 4;

/** Each producer with a throughput, and those of its topics that the condition is about. */
function heavyLoads(
  { scope }: FailOn,
  scenario: Scenario,
): { producer: Producer; topics: Scenario["topics"] }[] {
  const isTopic = scenario.topics.some(({ name }) => name === scope);
  return scenario.producers.flatMap((producer) => {
    const topics = topicsWrittenBy(scenario, producer).filter(
      ({ name }) => !isTopic || name === scope,
    );
    return producer.throughput === undefined || topics.length === 0 ? [] : { producer, topics };
  });
}

/** For the conditions on readers. */
export function unscaledProcessing(condition: FailOn, trial: Trial): Lack | null {
  const heavy = heavyLoads(condition, trial.scenario).flatMap(({ topics }) => topics);
  const reader = consumersIn(condition, trial).find(
    ({ processing, topics }) =>
      parseDuration(processing) && heavy.some(({ name }) => topics?.includes(name) ?? true),
  );
  if (reader === undefined) return null;
  const reason = `${reader.name} has a processing time for each record, and a throughput has few, large ones`;
  return { reason, remedy: USE_RATE };
}

/** For the conditions on writers. */
export function unscaledWrites(condition: FailOn, { scenario, plan }: Trial): Lack | null {
  for (const { producer, topics } of heavyLoads(condition, scenario)) {
    const ofBrokers = brokerConfigs(scenario).map(
      (config) => config["log.flush.interval.messages"],
    );
    const synced = topics.find(
      ({ config }) => Number(config["flush.messages"] ?? Math.min(...ofBrokers)) < NO_LIMIT,
    );
    if (synced !== undefined) {
      const reason = `flush.messages of ${synced.name} counts records, and a throughput has few, large ones`;
      return { reason, remedy: USE_RATE };
    }
    if (exceedsBatches(producer, scenario, plan.faults))
      return {
        reason: "with this delay, batch.size would limit small records to less than the throughput",
        remedy: `Raise batch.size or count. ${USE_RATE}, to see the effect`,
      };
  }
  return null;
}

/** For the harms that hit only the records in flight when a leader changes or a connection breaks. */
export function fewInFlight(condition: FailOn, trial: Trial): Lack | null {
  const { scenario } = trial;
  for (const { producer } of heavyLoads(condition, scenario)) {
    const config = resolveProducerConfig({
      ...TIMEOUTS[scenario.timeouts].producer,
      ...(producer.config as Partial<ProducerConfig>),
    });
    const setting = settingThatAllows(condition, config);
    const names = producerNames(scenario, scenario.producers.indexOf(producer));
    if (setting === null || !isDisturbed(names, trial)) continue;
    const reason = `${names[0]} has ${setting}, which puts the records in flight at risk, and a throughput has few, large ones`;
    return { reason, remedy: USE_RATE };
  }
  return null;
}

function settingThatAllows({ of }: FailOn, config: ProducerConfig): string | null {
  const acks = acksOf(config.acks);
  if (of === "loss") return acks === -1 ? null : `acks=${acks}`;
  if (config["enable.idempotence"] || acks === 0 || config.retries === 0) return null;
  const isInOrder = of === "reorder" && config["max.in.flight.requests.per.connection"] === 1;
  return isInOrder ? null : "retries without idempotence";
}

/** A link that is only slow holds up large records as it does small ones. */
function isDisturbed(producers: readonly string[], { plan, actions }: Trial): boolean {
  const disturbs = (fault: Fault): boolean => {
    const { link } = effectsOf(fault);
    const isOnOthers = fault.target
      .split(/[\s,]+/)
      .every((name) => /^[cp]\d+$/.test(name) && !producers.includes(name));
    return !isOnOthers && (link?.latency ?? link?.linkRate ?? link?.nodeRate) === undefined;
  };
  return plan.faults.some(disturbs) || actions.some(({ kind }) => !HARMLESS_ACTIONS.includes(kind));
}

/** A request has at most one batch for each partition, which a large record may exceed. */
function exceedsBatches(producer: Producer, scenario: Scenario, faults: readonly Fault[]): boolean {
  const config = { ...PRODUCER_DEFAULTS, ...producer.config };
  const partitions = sum(topicsWrittenBy(scenario, producer).map((topic) => topic.partitions));
  const batches = Number(config["batch.size"]) * partitions;
  const inFlight = Number(config["max.in.flight.requests.per.connection"]);
  const ofZones = parseDuration(scenario.zones?.latency ?? "0s") ?? 0;
  const delayOf = (fault: Fault): Micros => {
    const { link, node } = effectsOf(fault);
    // A slow node handles the requests in flight one after another.
    return (link?.latency?.(fault).fixed ?? 0) + inFlight * (node?.eventCost?.(fault) ?? 0);
  };
  const time = MESSAGES_OF_A_WRITE * (ofZones + Math.max(0, ...faults.map(delayOf)));
  return ((producer.throughput ?? 0) * time) / SECOND > batches * inFlight;
}
