/**
 * Makes a completed trial explicit by writing down its injected faults, sent records and replica
 * placement. Once the random choices are fixed, removing one thing does not resample the others.
 */

import { isCheck } from "../../checks/catalogue.ts";
import type { Fault } from "../../faults/plan.ts";
import { producerNames } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDuration, type Micros } from "../../sim/index.ts";
import { measuresProcedures } from "../../trial/gate/conditions.ts";
import type { ClientProcesses } from "../../workloads/history-recorder.ts";
import type { Outcome } from "./attempt.ts";
import type { Case, Producer, Send, Topic } from "./case.ts";

type Sent = Pick<Outcome, "trial" | "loadFrom">;

/** Returns the faults injected before the trial ended, with times relative to the start of the load. */
export function explicitFaults(outcome: Outcome): Fault[] {
  const injected = injectedFaults(outcome);
  if (!isAboutProcedures(outcome)) return injected;
  const { faults, nemesis } = outcome.scenario;
  const isGenerated = ({ duration }: Fault): boolean =>
    faults.every((own) => own.duration !== duration);
  return [...faults, ...(nemesis ? injected.filter(isGenerated) : [])];
}

function isAboutProcedures({ sought }: Outcome): boolean {
  return sought.kind === "condition" && measuresProcedures(sought.demands.failOn ?? []);
}

function injectedFaults({ trial, endedAt, loadFrom }: Outcome): Fault[] {
  const faults: Fault[] = [];
  for (const fault of trial.injector.recorded().faults) {
    // A procedure that has no target left still waits for the partitions.
    if ((fault.target === "none" && fault.when === undefined) || fault.at > endedAt) continue;
    faults.push(sinceLoad(fault, loadFrom));
  }
  return faults;
}

/** Makes a fault's absolute time relative to the start of the load. */
export function sinceLoad(fault: Fault, loadFrom: Micros): Fault {
  return { ...fault, at: Math.max(0, fault.at - loadFrom) };
}

/** Returns the same trial with explicit faults. With the same seed it behaves identically. */
export function caseOf(outcome: Outcome): Case {
  const faults = explicitFaults(outcome);
  const { trial } = outcome;
  const scenario: Scenario = { ...outcome.scenario, faults };
  delete scenario.nemesis;
  if (isCheck(outcome.finding.check, "EverybodyGoesOn")) scenario.checkRecovery = true;
  return { scenario, seed: trial.options.seed, origins: faults.map((_, i) => i) };
}

/**
 * Makes records explicit, with one producer per group. Groups with no plain sends in the history
 * are unchanged. So are those with a template for keys or values: an explicit record would lose the ID
 * that both share, and an application's check would then fail for that reason.
 */
export function withExplicitSends(from: Case, outcome: Sent): Case {
  const byProducer = sendsByProducer(outcome);
  const producers: Producer[] = [];
  let number = 0;
  for (const group of from.scenario.producers) {
    const lists: (Send[] | undefined)[] = [];
    for (let i = 0; i < group.count; i++) lists.push(byProducer.get(number++));
    const isFixed = [group.sends, group.key, group.value].some((field) => field !== undefined);
    if (isFixed || lists.every((sends) => sends === undefined)) {
      producers.push(group);
      continue;
    }
    for (const sends of lists) producers.push({ ...group, count: 1, sends: sends ?? [] });
  }
  return { ...from, scenario: { ...from.scenario, producers } };
}

function sendsByProducer({ trial, loadFrom }: Sent): Map<number, Send[]> {
  const sends = new Map<number, Send[]>();
  const { scenario, recorder } = trial;
  const producers = scenario.producers
    .flatMap((_, group) => producerNames(scenario, group))
    .map((name) => recorder.clients.find((client) => client.name === name) as ClientProcesses);
  for (const { process, type, f, time, value } of recorder.ops) {
    if (type !== "invoke" || f !== "send") continue;
    const sent = value[0];
    if (sent === undefined || sent.f !== "send") continue;
    const producer = producers.findIndex(
      ({ first, count }) => process >= first && process < first + count,
    );
    if (producer < 0) continue;
    const list = sends.get(producer) ?? [];
    if (list.length === 0) sends.set(producer, list);
    list.push(sendOf(time - loadFrom, sent.key, sent.value));
  }
  return sends;
}

/** Values have the form `producer:key:number`, with `-` for no key. */
function sendOf(at: Micros, partition: string, value: string): Send {
  const key = value.split(":")[1] ?? "-";
  const send: Send = { at: formatDuration(at), to: partition };
  return key === "-" ? send : { ...send, key };
}

/** Pins replicas to where this trial placed them at topic creation. */
export function withExplicitReplicas(from: Case, { placement }: Outcome): Case {
  const topics = from.scenario.topics.map((topic): Topic => {
    const replicas = placement.get(topic.name);
    if (replicas === undefined || replicas.length !== topic.partitions) return topic;
    const whole = replicas.every((ids) => ids.length === topic.replicationFactor);
    return whole ? { ...topic, replicas: replicas.map((ids) => [...ids]) } : topic;
  });
  return { ...from, scenario: { ...from.scenario, topics } };
}

/** Splits consumer groups into one entry per consumer. */
export function withSingleConsumers(from: Case): Case {
  const consumers = from.scenario.consumers.flatMap((group) =>
    Array.from({ length: group.count }, () => ({ ...group, count: 1 })),
  );
  return { ...from, scenario: { ...from.scenario, consumers } };
}
