/** Tells the injected faults, with the roles that their targets had. */

import type { AppliedFault } from "../../faults/injector.ts";
import { effectsOf, type Fault, KINDS } from "../../faults/plan.ts";
import { OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import { stopsGracefully } from "../../observe/declared-effects.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { formatTime, type Micros } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { HELD_UP_FROM } from "../outcome/actions/action-results.ts";
import { blame, isSlight } from "../outcome/outages/blame.ts";
import type { TrialResult } from "../result.ts";
import { describeFault, formatFaultDuration } from "./format-fault.ts";
import { distinct, fewNames, PRIORITY, type Sentence } from "./sentence.ts";
import type { StorySources, Subject } from "./subject.ts";

const GROUP_NAMES = {
  broker: "brokers",
  zookeeper: "ZooKeeper servers",
  controller: "controllers",
};

/** With more faults than this, a short story has only those that are blamed. */
const FEW_FAULTS = 3;

/** A trigger can fire very often. Further firings are told as far as there is room. */
const REPETITIONS = 6;

/** The same fault on several nodes gets one sentence. */
export function faultSentences(
  sources: StorySources,
  subject: Subject,
  result: TrialResult,
): Sentence[] {
  const { faultEffects: effects = [] } = result;
  const idle = new Set(effects.filter(({ isIdle }) => isIdle).map(({ index }) => index));
  const fired = sources.faults.filter(({ targets }) => targets.length > 0);
  const written = writtenFaults(fired, result, sources);
  const keyOf = ({ at, end, fault }: AppliedFault): string =>
    `${at} ${end} ${describeFault({ ...fault, target: "" })}`;
  const groups = groupBy(fired, keyOf);
  // Only losses and outages blame faults, so any of a few faults may be behind something else.
  const { actions, outcome } = result;
  const hasUnblamed =
    subject.blamed.length === 0 ||
    actions.some(({ duration }) => duration >= HELD_UP_FROM) ||
    outcome.duplicated + outcome.outOfOrder + outcome.skipped + outcome.reprocessed > 0;
  const sentences = [...groups.values()].flatMap((group): Sentence[] => {
    const [first] = group;
    const { at, end, fault } = first;
    const faults = group.map((applied) => blame(applied, sources.faults));
    const isBlamed = faults.some(({ index }) => subject.blamed.includes(index));
    const targets = [...new Set(group.flatMap((applied) => applied.targets))];
    const withRoles = (most: number): string =>
      formatNodes(targets, [], sources, (node) =>
        rolesOf(node, at, sources, subject).slice(0, most),
      );
    const target = withRoles(Infinity);
    const isCutShort = end !== null && end < at + (fault.duration ?? Infinity);
    const healed = isCutShort ? `, healed at ${formatTime(end)}` : "";
    const isIdle = !isBlamed && faults.every(({ index }) => idle.has(index));
    const priority =
      (isIdle || isSlight(first)) && fired.length > 3 ? PRIORITY.background : PRIORITY.input;
    const isWiped = effectsOf(fault).disk?.loses === "everything";
    const wiped = isWiped ? `; ${targets.length > 1 ? "they lose" : "it loses"} everything` : "";
    const describe = (nodes: string): string =>
      `${describeStart({ ...fault, target: nodes }, targets, sources)}${healed}${wiped}${isIdle ? ", with no effect" : ""}`;
    const few = target.startsWith("all ") ? null : fewNames(targets);
    const isWritten = group.some((applied) => written.includes(applied));
    // A node that is down can prolong a harm, or pave the way for it, without being blamed.
    const mayPrepare =
      at <= subject.to && (outcome.lost > 0 || effectsOf(fault).node !== undefined);
    const mayMatter =
      isWritten && groups.size <= FEW_FAULTS && !isSlight(first) && (hasUnblamed || mayPrepare);
    const start: Sentence = {
      at,
      kind: "fault",
      description: describe(target),
      brief: describe(few ?? withRoles(targets.length > 1 ? 1 : 2)),
      priority: isBlamed || fired.length === 1 ? PRIORITY.essential : priority,
      faults: isBlamed ? faults : [],
      ...(isWritten && { isWritten: true }),
      ...((mayMatter || faults.some(({ index }) => subject.alsoBlamed?.includes(index))) && {
        isRelevant: true,
      }),
    };
    return isIdle ? [start] : [start, ...endOf(first, formatNodes(targets, [], sources), sources)];
  });
  return distinct(sentences);
}

/**
 * Leaves out the faults of a nemesis. A replay has only the recorded plan, in which the time tells them
 * apart.
 */
function writtenFaults(
  fired: readonly AppliedFault[],
  { scenario, phases }: TrialResult,
  { injector }: StorySources,
): AppliedFault[] {
  const loadStart = phases[0]?.to ?? 0;
  const isOwn = (applied: AppliedFault, own: Fault): boolean =>
    injector.progressOf(own)?.applied.includes(applied) ??
    (own.kind === applied.kind && loadStart + own.at === applied.at);
  const repeated = scenario.faults.flatMap((own) =>
    (own.when?.repeat ?? 1) > REPETITIONS
      ? fired.filter((applied) => isOwn(applied, own)).slice(REPETITIONS)
      : [],
  );
  const isWritten =
    scenario.faults.length > 0 || (scenario.steps ?? scenario.quorumSteps) !== undefined;
  const hasOthers = scenario.nemesis !== undefined || !isWritten;
  return fired.filter(
    (applied) =>
      !repeated.includes(applied) &&
      (!hasOthers || scenario.faults.some((own) => isOwn(applied, own))),
  );
}

function describeStart(fault: Fault, targets: readonly string[], sources: StorySources): string {
  const effects = effectsOf(fault);
  if (stopsGracefully(effects)) return `gracefully ${describeFault(fault)}`;
  if (!("peers" in fault)) return describeFault(fault);
  const { target } = fault;
  const named = fault.peers?.split(/, */);
  // Several targets that are each other's peers are affected among themselves too.
  const excluded = targets.length === 1 ? targets : [];
  const others = named?.filter((node) => !excluded.includes(node));
  const peers = others && formatNodes(others, excluded, sources);
  const isPartition = effects.link?.blocks === "sides";
  const lost = effects.link?.lostPerMille?.(fault);
  if (!isPartition && lost === undefined)
    return describeFault({ ...fault, peers: peers || fault.peers });
  const otherSide = peers ?? "all other nodes";
  const lasts = formatFaultDuration(fault);
  const direction = "direction" in fault ? fault.direction : "both";
  const links = {
    both: `between ${target} and ${otherSide}`,
    in: `from ${otherSide} to ${target}`,
    out: `from ${target} to ${otherSide}`,
  }[direction];
  if (fault.peers === targets.join(", ") && isPartition)
    return `partition ${target} from each other${lasts}`;
  if (lost !== undefined) {
    const where = peers === undefined && direction === "both" ? `on ${target}` : links;
    return `${lost / 10}% packet loss ${where}${lasts}`;
  }
  if (direction === "both") return `partition ${target} from ${otherSide}${lasts}`;
  return `one-way partition${lasts}: nothing gets ${links}`;
}

/** The end of a fault that stops a process needs no sentence, because the process restarts. */
function endOf(applied: AppliedFault, target: string, { log, faults }: StorySources): Sentence[] {
  const { kind, at, end, targets } = applied;
  const { effects, obstacle } = KINDS[kind];
  if (end === null || end === at || stopsGracefully(effects) || obstacle === undefined) return [];
  const countAt = (time: Micros): number => log.beforeFaults.get(time)?.retransmissions ?? 0;
  const isAmbiguous = faults.some(
    (other) =>
      other.kind === kind &&
      other.at < end &&
      end < (other.end ?? Infinity) &&
      other.targets.some((node) => targets.includes(node)),
  );
  const which = isAmbiguous ? ` from ${formatTime(at)}` : "";
  const description = effects.link?.lostPerMille
    ? `packet loss${which} ends; meanwhile, TCP resent ${plural(countAt(end) - countAt(at), "message")}`
    : `the ${effects.link?.blocks === "sides" ? "network partition" : `${kind} fault`} on ${target}${which} ends`;
  return [{ at: end, kind: "repair", description, priority: PRIORITY.useful }];
}

/** Replaces three or more nodes with the name of their group, if only `excluded` nodes are missing from it. */
function formatNodes(
  nodes: readonly string[],
  excluded: readonly string[],
  { world }: StorySources,
  roles: (node: string) => string[] = () => [],
): string {
  const names = nodes.map((node) => {
    for (const [group, name] of Object.entries(GROUP_NAMES)) {
      const all = world.nodesOf(group).map((member) => member.name);
      const members = all.filter((member) => !excluded.includes(member));
      if (
        members.length > 2 &&
        members.includes(node) &&
        members.every((member) => nodes.includes(member))
      )
        return `all ${members.length < all.length ? "other " : ""}${name}`;
    }
    const own = roles(node);
    return own.length === 0 ? node : `${node} (${own.join(", ")})`;
  });
  return [...new Set(names)].join(", ");
}

function rolesOf(
  node: string,
  at: Micros,
  { log, watch }: StorySources,
  { partition, groups }: Subject,
): string[] {
  const isDown = watch.machineAt(node, at - 1) === "down";
  const { controller, zooKeeperLeader } = (isDown ? null : log.beforeFaults.get(at)) ?? {};
  const leads = (name: string | null | undefined): boolean =>
    brokerName(watch.statesOf(name ?? "").findLast((state) => state.at < at)?.leader ?? -1) ===
    node;
  return [
    ...(leads(partition) ? [`leader of ${partition}`] : []),
    ...(node === controller ? [node.startsWith("ctl") ? "active controller" : "controller"] : []),
    ...(node === zooKeeperLeader ? ["ZooKeeper leader"] : []),
    ...(groups.some((group) => leads(watch.homeOf(OFFSETS_TOPIC, group)))
      ? ["group coordinator"]
      : []),
  ];
}
