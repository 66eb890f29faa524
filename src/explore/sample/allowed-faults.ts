/** Decides whether the faults of an ordinary trial are within a question. Their targets are node names. */

import { effectsOf, type Fault, KINDS } from "../../faults/plan.ts";
import { pauses, replacesPod } from "../../observe/declared-effects.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { STEP_KINDS, type StepKind } from "../../scenario/steps/steps.ts";
import { brokersOf, quorumServersOf } from "../../trial/down/layout.ts";
import { groupBy } from "../../util/group-by.ts";
import { type Damage, isOutage } from "../engine/answer.ts";
import type { Sought } from "../engine/sought.ts";
import {
  domainsOf,
  type FailureDomain,
  labelOf,
  takesQuorum,
  votersOf,
  zoneOfNode,
} from "../partition/failure-domains.ts";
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
  /** True if the user asks about outages under a load of their own, which the trials then keep. */
  readonly keepsLoad?: boolean;
}

/** One fault as the search counts it. The failure of a rack or a zone may have a part for each node. */
interface Counted {
  readonly parts: readonly [Fault, ...Fault[]];
  /** The steps of the search that it can amount to. */
  readonly steps: readonly StepKind[];
  /** True if the search has no word for it, so that `--only` cannot name it. */
  readonly isUnnamed?: boolean;
  /** Set if it is the failure of a rack or a zone. */
  readonly domain?: FailureDomain;
}

const SILENCES = STEP_KINDS.filter((kind) => standsFor("partition", kind));

/** By the type of message that a fault delays or drops, the step that does the same. */
const STEP_OF_MESSAGE: { readonly [type: string]: StepKind } = {
  "Fetch.request": "stall",
  "Fetch.response": "delay-response",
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
    ([word, most]) => sizeOf(counted.filter((one) => countsAs(word, one))) > most,
  );
  // The quorum is assumed to survive, unless the scenario puts it on a broker, rack or zone that fails.
  const keepsPremise =
    quorumSurvives(question.scenario, faults) || quorumHolderIn(question, faults) !== null;
  // No row of the search has both a power loss and a lost disk.
  return exceedsLimit || damages.size > 1 || !keepsPremise ? null : total;
}

/** Names the broker, rack or zone whose failure alone ends the quorum, or returns null. */
export function quorumHolderIn(question: FaultQuestion, faults: readonly Fault[]): string | null {
  const { scenario } = question;
  const holders = countedFaults(question, faults).flatMap(({ parts: [{ target }], domain }) => {
    if (domain !== undefined) return takesQuorum(scenario, domain.servers) ? labelOf(domain) : [];
    return brokersOf(scenario).includes(target) && takesQuorum(scenario, [target]) ? target : [];
  });
  return holders[0] ?? null;
}

function countsAs(word: string, { steps, domain }: Counted): boolean {
  return (word === "rack" && domain !== undefined) || steps.some((step) => standsFor(word, step));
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
  if (node?.diesAtDiskStep) return replacesPod(effectsOf(fault), fault) ? "power-off" : "none";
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
  const domains = domainsOf(scenario).sort((a, b) => b.servers.length - a.servers.length);
  const together = groupBy(faults, ({ kind, at }) => `${kind} ${at}`);
  return [...together.values()].flatMap((group): Counted[] => {
    const steps = domainStepsOf(group[0]);
    const counted: Counted[] = [];
    let rest: Fault[] = group;
    for (const domain of domains) {
      const [first, ...others] = rest.filter((fault) => isWithin(scenario, domain, fault));
      if (steps === null || first === undefined) continue;
      const parts = [first, ...others] as const;
      const hit = parts.flatMap(({ target }) => nodesOf(target));
      if (!domain.servers.every((server) => hit.includes(server))) continue;
      counted.push({ parts, steps, domain });
      rest = rest.filter((fault) => !parts.includes(fault));
    }
    return [...counted, ...rest.map(single)];
  });
}

/** Returns null for a kind of fault that counts once for each node, even if it hits a whole rack. */
function domainStepsOf(fault: Fault): readonly StepKind[] | null {
  const steps = stepsOf(fault);
  const [step] = steps ?? [];
  if (step === "kill" || step === "power-off") return [`${step}-rack`];
  return step === "stop" || (steps === SILENCES && !neverHeals(fault)) ? steps : null;
}

function isWithin(
  scenario: Scenario,
  { kind, name, servers }: FailureDomain,
  fault: Fault,
): boolean {
  return nodesOf(fault.target).every((node) =>
    kind === "zone" ? zoneOfNode(scenario, node) === name : servers.includes(node),
  );
}

/** Returns null unless a broker keeps its session, and stays cut off from its peers or has a hung disk. */
function lastingStepOf(scenario: Scenario, fault: Fault): StepKind | null {
  const brokers = new Set(brokersOf(scenario));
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

function sizeOf(counted: readonly Counted[]): number {
  return counted.reduce((sum, { parts, domain }) => sum + (domain ? 1 : countFaults(parts)), 0);
}

function allows(question: FaultQuestion, { parts, steps, isUnnamed, domain }: Counted): boolean {
  const [fault] = parts;
  const { premise, damages, inputs, scenario } = question;
  const damage = damageOfFault(fault);
  if (damage === null || !damages.includes(damage) || KINDS[fault.kind].needsReal) return false;
  const nodes = parts.flatMap(({ target }) => nodesOf(target));
  const areAmong = (names: readonly string[]): boolean =>
    nodes.every((node) => names.includes(node));
  const isOnBrokers = areAmong(brokersOf(scenario));
  if (isOutage(question) && neverHeals(fault)) {
    const isOnServers = areAmong([...brokersOf(scenario), ...quorumServersOf(scenario)]);
    const mayLast = isCrash(fault) || steps.some((step) => standsFor("lasting-cut", step));
    if (!mayLast || !isOnServers) return false;
  }
  if (inputs === null || premise.only === null) return true;
  if (isUnnamed || !steps.every((step) => allowsKind(premise, step))) return false;
  const effects = effectsOf(fault);
  if (steps === SILENCES && !premise.only.includes(pauses(effects) ? "pause" : "partition"))
    return false;
  if (domain !== undefined) return true;
  // A word of `--only` is about a broker, or about the network between it and the others.
  return (
    isOnBrokers ||
    (effects.link !== undefined && !nodes.some((n) => votersOf(scenario).includes(n)))
  );
}

/** Counts racks and zones if the premise lets those fail. */
function downIn({ scenario, premise }: FaultQuestion, counted: readonly Counted[]): number {
  const domains = premise.added.includes("rack") ? domainsOf(scenario) : [];
  const down = counted
    .flatMap(({ parts }) => parts.filter(neverHeals))
    .flatMap(({ target }) => nodesOf(target));
  const countBy = (kind: FailureDomain["kind"]): number => {
    const units = down.map(
      (node) => domains.find((one) => one.kind === kind && one.servers.includes(node)) ?? node,
    );
    return new Set(units).size;
  };
  return Math.min(countBy("rack"), countBy("zone"));
}

/** A majority of the voters must be free of faults at all times. Lost data never comes back. */
function quorumSurvives(scenario: Scenario, faults: readonly Fault[]): boolean {
  const endOf = (fault: Fault): number =>
    damageOfFault(fault) === "none" ? fault.at + (fault.duration ?? Infinity) : Infinity;
  return faults.every(({ at }) => {
    const hit = faults
      .filter((other) => other.at <= at && at <= endOf(other))
      .flatMap(({ target }) => nodesOf(target));
    return !takesQuorum(scenario, hit);
  });
}
