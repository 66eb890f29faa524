/** Tells the injected faults, with the roles that their targets had. */

import type { AppliedFault } from "../../faults/injector.ts";
import { effectsOf, type Fault, KINDS } from "../../faults/plan.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../model/protocol/internal-topics.ts";
import { stopsGracefully } from "../../observe/declared-effects.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { formatTime, type Micros } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { blame, isSlight } from "../outcome/outages/blame.ts";
import type { TrialResult } from "../result.ts";
import { describeFault, formatFaultDuration } from "./format-fault.ts";
import { distinct, fewNames, PRIORITY, type Sentence } from "./sentence.ts";
import type { StorySources, Subject } from "./subject.ts";
import { writtenFaults } from "./written-faults.ts";

const GROUP_NAMES = {
  broker: "brokers",
  zookeeper: "ZooKeeper servers",
  controller: "controllers",
};

/** A short story has every fault of a scenario with at most this many. */
const FEW_WRITTEN = 5;

/** A written fault that strikes more often than this gets one sentence for all of its strikes. */
const FEW_STRIKES = 2;

type Strike = [AppliedFault, ...AppliedFault[]];

/** The same fault on several nodes at once is one strike. */
function strikesOf(faults: readonly AppliedFault[]): Strike[] {
  const keyOf = ({ at, end, fault }: AppliedFault): string =>
    `${at} ${end} ${describeFault({ ...fault, target: "" })}`;
  return [...groupBy(faults, keyOf).values()];
}

function targetsOf(faults: readonly AppliedFault[]): string[] {
  return [...new Set(faults.flatMap(({ targets }) => targets))];
}

export function faultSentences(
  sources: StorySources,
  subject: Subject,
  result: TrialResult,
): Sentence[] {
  const { faultEffects: effects = [] } = result;
  const idle = new Set(effects.filter(({ isIdle }) => isIdle).map(({ index }) => index));
  const fired = sources.faults.filter(({ targets }) => targets.length > 0);
  const written = writtenFaults(fired, result, sources).map(strikesOf);
  const sentences = strikesOf(fired).flatMap((strike): Sentence[] => {
    const [first] = strike;
    const { at, end, fault } = first;
    const faults = strike.map((applied) => blame(applied, sources.faults));
    const isAmong = (indexes: readonly number[] = []): boolean =>
      faults.some(({ index }) => indexes.includes(index));
    const isBlamed = isAmong(subject.blamed);
    const isBehindHarm = isBlamed || isAmong(subject.alsoBlamed);
    const targets = targetsOf(strike);
    const withRoles = (most: number): string =>
      formatNodes(targets, [], sources, (node) =>
        rolesOf(node, at, sources, subject).slice(0, most),
      );
    const target = withRoles(Infinity);
    const isWiped = effectsOf(fault).disk?.loses === "everything";
    // The wipe of a replaced pod takes no time.
    const isInstant = isWiped && end === at;
    const isCutShort = end !== null && !isInstant && end < at + (fault.duration ?? Infinity);
    const healed = isCutShort ? `, healed at ${formatTime(end)}` : "";
    const isIdle = !isBlamed && faults.every(({ index }) => idle.has(index));
    const priority =
      (isIdle || isSlight(first)) && fired.length > 3 ? PRIORITY.background : PRIORITY.input;
    const wiped = isWiped ? `; ${targets.length > 1 ? "they lose" : "it loses"} everything` : "";
    const describe = (nodes: string): string =>
      `${describeStart({ ...fault, target: nodes }, targets, sources)}${healed}${wiped}${isIdle ? ", with no effect" : ""}`;
    const few = target.startsWith("all ") ? null : fewTargets(targets, sources);
    const includesThis = (own: Strike): boolean => own.some((one) => strike.includes(one));
    const series = written.find((strikes) => strikes.some(includesThis)) ?? [];
    const isSummed = series.length > FEW_STRIKES;
    const isShownAsWritten =
      written.length <= FEW_WRITTEN && (isSummed ? series.slice(0, 1) : series).some(includesThis);
    const later = isShownAsWritten && isSummed ? formatLater(series.slice(1), sources) : "";
    const isOnlyFault = fired.length === 1;
    const peers = "peers" in fault ? (fault.peers?.split(/, */) ?? []) : [];
    const start: Sentence = {
      at,
      kind: "fault",
      description: describe(target),
      brief: `${describe(few ?? withRoles(targets.length > 1 ? 1 : 2))}${later}`,
      priority: isBlamed || isOnlyFault ? PRIORITY.essential : priority,
      faults: isBlamed ? faults : [],
      struck: {
        nodes: isIdle || isSlight(first) ? [] : [...targets, ...peers],
        until: end ?? Infinity,
        isFollowed: isBehindHarm || isOnlyFault || (isShownAsWritten && !isSummed),
      },
      ...(series.length > 0 && { isWritten: true }),
      ...((isShownAsWritten || isAmong(subject.alsoBlamed)) && { isRelevant: true }),
    };
    return isIdle ? [start] : [start, ...endOf(first, formatNodes(targets, [], sources), sources)];
  });
  return distinct(sentences);
}

/** For example `; 4 more follow on b2, b3, b4, b5, the last at 71.920s`. */
function formatLater(strikes: readonly Strike[], sources: StorySources): string {
  const targets = targetsOf(strikes.flat());
  const names = fewTargets(targets, sources) ?? targets.join(", ");
  const last = Math.max(...strikes.map(([{ at }]) => at));
  return `; ${strikes.length} more follow on ${names}, the last at ${formatTime(last)}`;
}

/**
 * Shortens a long list of nodes for each kind of node, so that none hides the others. Null for a short
 * list.
 */
function fewTargets(targets: readonly string[], { world }: StorySources): string | null {
  if (fewNames(targets) === null) return null;
  const kinds = groupBy(targets, (node) => world.nodeNamed(node)?.group);
  const lists = [...kinds].map(([kind, nodes]) => {
    const names = fewNames(nodes) ?? nodes.join(", ");
    return kind === "client" ? `the client${nodes.length > 1 ? "s" : ""} ${names}` : names;
  });
  return lists.join(", ");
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
  { log, watch, world }: StorySources,
  { partition, groups }: Subject,
): string[] {
  const isDown = watch.machineAt(node, at - 1) === "down";
  const { controller, zooKeeperLeader } = (isDown ? null : log.beforeFaults.get(at)) ?? {};
  const leads = (name: string | null | undefined): boolean =>
    brokerName(watch.statesOf(name ?? "").findLast((state) => state.at < at)?.leader ?? -1) ===
    node;
  const transactionalIds = world
    .nodesOf("client")
    .flatMap(({ name }) => watch.transactions.idOf(name) ?? []);
  return [
    ...(leads(partition) ? [`leader of ${partition}`] : []),
    ...(node === controller ? [node.startsWith("ctl") ? "active controller" : "controller"] : []),
    ...(node === zooKeeperLeader ? ["ZooKeeper leader"] : []),
    ...(transactionalIds.some((id) => leads(watch.homeOf(TRANSACTIONS_TOPIC, id)))
      ? ["transaction coordinator"]
      : []),
    ...(groups.some((group) => leads(watch.homeOf(OFFSETS_TOPIC, group)))
      ? ["group coordinator"]
      : []),
  ];
}
