/** Decides whether the faults of an ordinary trial are within a question. Their targets are node names. */

import { rackOf } from "../../cluster/backend.ts";
import { effectsOf, type Fault, KINDS } from "../../faults/plan.ts";
import { pauses } from "../../observe/declared-effects.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { quorumOf } from "../../scenario/steps/quorum-step-complaints.ts";
import { STEP_KINDS, type StepKind } from "../../scenario/steps/steps.ts";
import { groupBy } from "../../util/group-by.ts";
import { type Damage, isOutage } from "../engine/answer.ts";
import type { Sought } from "../engine/sought.ts";
import {
  allowsKind,
  hasLastingFaults,
  type Premise,
  standsFor,
} from "../partition/rules/premise.ts";
import { countFaults, nodesOf } from "./injected-faults.ts";

export interface FaultQuestion extends Sought {
  readonly scenario: Scenario;
  readonly premise: Premise;
  /** The most brokers, racks or servers that stay down. */
  readonly down: number;
}

/** One fault as the search counts it. The failure of a rack has a part for each broker. */
interface Counted {
  readonly parts: readonly [Fault, ...Fault[]];
  /** The steps of the search that it can amount to. */
  readonly steps: readonly StepKind[];
  /** True if the search has no word for it, so that `--only` cannot name it. */
  readonly isUnnamed?: boolean;
}

const SILENCES = STEP_KINDS.filter((kind) => standsFor("partition", kind));

/** By the type of message that a fault delays or drops, the step that does the same. */
const STEP_OF_MESSAGE: { readonly [type: string]: StepKind } = {
  "Fetch.request": "stall",
  "Produce.request": "delay-requests",
  "Produce.response": "lose-response",
};

/** Returns the number of faults as the question counts them, or null if it does not allow them together. */
export function faultsWithin(question: FaultQuestion, faults: readonly Fault[]): number | null {
  const { inputs, premise, limits } = question;
  const counted = countedFaults(question, faults);
  const damages = new Set(faults.map(damageOfFault).filter((damage) => damage !== "none"));
  const total = sizeOf(counted);
  if (total > limits.faults || !counted.every((one) => allows(question, one))) return null;
  if (isOutage(question) && downIn(question, counted) > question.down) return null;
  if (inputs === null) return total;
  const exceedsLimit = Object.entries(premise.atMost).some(
    ([word, most]) =>
      sizeOf(counted.filter(({ steps }) => steps.some((step) => standsFor(word, step)))) > most,
  );
  // No row of the search has both a power loss and a lost disk.
  return exceedsLimit || damages.size > 1 || !quorumSurvives(question.scenario, faults)
    ? null
    : total;
}

/** Keeps the faults whose kinds and targets the question allows, however many those are. */
export function allowedFaults(question: FaultQuestion, faults: readonly Fault[]): Fault[] {
  const kept = countedFaults(question, faults)
    .filter((one) => allows(question, one))
    .flatMap(({ parts }) => parts);
  return faults.filter((fault) => kept.includes(fault));
}

/** True if only the end of the load ends the fault. */
export function neverHeals({ kind, duration }: Fault): boolean {
  return duration === null && KINDS[kind].untilExpired !== true;
}

function isCrash(fault: Fault): boolean {
  const { node } = effectsOf(fault);
  return node?.keepsDown === true || node?.diesAtDiskStep === true;
}

/** Returns null if the fault destroys data in a way that no row of the search does. */
function damageOfFault(fault: Fault): Damage | null {
  const { node, disk } = effectsOf(fault);
  if (disk?.loses !== undefined) return disk.loses === "everything" ? "wipe-disk" : "power-off";
  if (node?.diesAtDiskStep) return "by" in fault && fault.by === "kill" ? "none" : "power-off";
  return KINDS[fault.kind].losesData ? null : "none";
}

/** Returns null for a fault that the search has no word for. */
function stepsOf(fault: Fault): readonly StepKind[] | null {
  const effects = effectsOf(fault);
  const { node, link } = effects;
  const damage = damageOfFault(fault);
  if (damage !== "none") return damage && [damage];
  if (isCrash(fault) && node?.shutdown === "graceful") return ["stop"];
  if (isCrash(fault)) return [node?.restartsQuickly ? "fast-restart" : "kill"];
  if (link?.blocks === "quorum") return ["isolate"];
  if (link?.blocks !== undefined || pauses(effects)) return SILENCES;
  const holdsBack = link?.hindrance === "delay" || link?.hindrance === "drop";
  const step = holdsBack && "type" in fault ? STEP_OF_MESSAGE[String(fault.type)] : undefined;
  return step === undefined ? null : [step];
}

function countedFaults({ scenario, premise }: FaultQuestion, faults: readonly Fault[]): Counted[] {
  const single = (fault: Fault): Counted => {
    const lasting = hasLastingFaults(premise) ? lastingStepOf(scenario, fault) : null;
    const steps = lasting === null ? stepsOf(fault) : [lasting];
    if (steps !== null) return { parts: [fault], steps };
    // Any other fault can make a broker as silent as a partition does, and some also restart it.
    return { parts: [fault], steps: [...SILENCES, ...restartsOf(fault)], isUnnamed: true };
  };
  if (!premise.added.includes("rack")) return faults.map(single);
  const racks = racksOf(scenario);
  const together = groupBy(faults, (fault) =>
    isCrash(fault) && racks.has(fault.target)
      ? `${fault.kind} ${fault.at} ${racks.get(fault.target)}`
      : fault,
  );
  return [...together.values()].flatMap((parts): Counted[] => {
    const rack = racks.get(parts[0].target);
    const size = [...racks.values()].filter((other) => other === rack).length;
    const [step] = stepsOf(parts[0]) ?? [];
    if (parts.length !== size || (step !== "kill" && step !== "power-off"))
      return parts.map(single);
    return [{ parts, steps: [`${step}-rack`] }];
  });
}

/** Returns null unless a broker keeps its session, and stays cut off from its peers or has a hung disk. */
function lastingStepOf(scenario: Scenario, fault: Fault): StepKind | null {
  const brokers = racksOf(scenario);
  if (!neverHeals(fault) || !brokers.has(fault.target)) return null;
  const { disk, link } = effectsOf(fault);
  if (disk?.hangs) return "hang-disk";
  const peers = "peers" in fault ? fault.peers : null;
  const areBrokers = peers !== null && nodesOf(peers).every((name) => brokers.has(name));
  return link?.blocks === "sides" && areBrokers ? "cut-off" : null;
}

function restartsOf(fault: Fault): StepKind[] {
  const { shutdown } = effectsOf(fault).node ?? {};
  return shutdown === undefined ? [] : [shutdown === "crash" ? "kill" : "stop"];
}

/** By the name of a broker. */
function racksOf(scenario: Scenario): Map<string, string | null> {
  return new Map(
    brokerIds(scenario.cluster).map((id, index) => [brokerName(id), rackOf(scenario, index)]),
  );
}

function sizeOf(counted: readonly Counted[]): number {
  return countFaults(counted.map(({ parts }) => parts[0]));
}

function allows(question: FaultQuestion, { parts: [fault], steps, isUnnamed }: Counted): boolean {
  const { premise, damages, inputs, scenario } = question;
  const damage = damageOfFault(fault);
  if (damage === null || !damages.includes(damage) || KINDS[fault.kind].needsReal) return false;
  const nodes = nodesOf(fault.target);
  const isOnBrokers = nodes.every((name) => racksOf(scenario).has(name));
  if (isOutage(question) && neverHeals(fault)) {
    const isOnServers = isOnBrokers || nodes.every((name) => isVoter(scenario, name));
    const mayLast = isCrash(fault) || steps.some((step) => standsFor("lasting-cut", step));
    if (!mayLast || !isOnServers) return false;
  }
  if (inputs === null || premise.only === null) return true;
  if (isUnnamed || !steps.every((step) => allowsKind(premise, step))) return false;
  const effects = effectsOf(fault);
  if (steps === SILENCES && !premise.only.includes(pauses(effects) ? "pause" : "partition"))
    return false;
  // A word of `--only` is about a broker, or about the network between it and the others.
  return isOnBrokers || (effects.link !== undefined && !nodes.some((n) => isVoter(scenario, n)));
}

/** Counts racks if the premise lets those fail. */
function downIn({ scenario, premise }: FaultQuestion, counted: readonly Counted[]): number {
  const racks = premise.added.includes("rack") ? racksOf(scenario) : null;
  const lasting = counted.flatMap(({ parts }) => parts).filter(neverHeals);
  return new Set(lasting.map(({ target }) => racks?.get(target) ?? target)).size;
}

function votersOf(scenario: Scenario): string[] {
  const { cluster } = scenario;
  const { quorum, size } = quorumOf(scenario);
  const hosts = cluster.combined === true ? brokerIds(cluster).map(brokerName) : [];
  return Array.from(
    { length: cluster.voters ?? size },
    (_, index) => hosts[index] ?? `${quorum === "kraft" ? "ctl" : "zk"}${index + 1}`,
  );
}

function isVoter(scenario: Scenario, node: string): boolean {
  return votersOf(scenario).includes(node);
}

/** A majority of the voters must be free of faults at all times. Lost data never comes back. */
function quorumSurvives(scenario: Scenario, faults: readonly Fault[]): boolean {
  const voters = votersOf(scenario);
  const endOf = (fault: Fault): number =>
    damageOfFault(fault) === "none" ? fault.at + (fault.duration ?? Infinity) : Infinity;
  return faults.every(({ at }) => {
    const hit = faults
      .filter((other) => other.at <= at && at <= endOf(other))
      .flatMap(({ target }) => nodesOf(target))
      .filter((node) => voters.includes(node));
    return 2 * new Set(hit).size < voters.length;
  });
}
