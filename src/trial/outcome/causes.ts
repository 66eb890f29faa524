/**
 * Explains an outage from the cluster's state while it lasted, phase by phase.
 *
 * Only the nearest cause is named, such as "b3, the leader, was down". If no cause is found, the
 * explanation states that.
 */
import type { ClusterFacts } from "../../checks/invariants/index.ts";
import type { AppliedFault } from "../../faults/injector.ts";
import { KINDS } from "../../faults/plan.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { Micros } from "../../sim/index.ts";
import { plural } from "../../util/numbers.ts";
import type { HistoryRecorder } from "../../workloads/history-recorder.ts";
import { partitionOfKey, topicOfKey } from "../topic-incarnations.ts";
import type { ClusterWatch, Refusals } from "./cluster-watch.ts";
import type { Claim } from "./group-readers.ts";
import { boundsOfGroup, nobodyReads, offsetsWithheld } from "./idle-groups.ts";
import type { Cause } from "./outcome.ts";
import type { Stalled } from "./stalled-clients.ts";

export interface Circumstances {
  readonly watch: ClusterWatch;
  readonly facts: ClusterFacts;
  readonly recorder: HistoryRecorder;
  /** The faults that were injected. */
  readonly faults: readonly AppliedFault[];
  /** Errors that a consumer's polls returned. */
  readonly pollErrors: (client: string) => readonly Refusals[];
}

/** `error` is null if no request was rejected. `known` is true if progress was certainly impossible. */
interface Why extends Pick<Cause, "error" | "reason"> {
  readonly known: boolean;
  /** The partition's owner could have read it, but was busy processing records. */
  readonly busy?: true;
}

interface Phase {
  readonly from: Micros;
  to: Micros;
  readonly why: Why;
}

/** Phases shorter than this duration, or than this share of the outage, are omitted. */
const PHASE_FROM: Micros = 300_000;
const PHASE_SHARE = 0.05;
/** An error response explains the time until the client's next retry. */
const ASKS_AGAIN: Micros = 1_100_000;

/**
 * Returns the causes of an outage in order. If reading was impossible before there was anything to
 * read, the outage starts then, but not before `lastGood`.
 */
export function causesOf(
  stalled: Stalled,
  circumstances: Circumstances,
  lastGood: Micros,
): Cause[] {
  const { from, to } = stalled;
  const phases = phasesOf({ ...stalled, from: lastGood }, circumstances);
  const first = phases.findLastIndex(({ why }, i) => {
    const next = phases[i + 1];
    return !why.known && next !== undefined && next.from <= from;
  });
  const reported = phases.slice(first + 1);
  const least = Math.max(PHASE_FROM, (to - from) * PHASE_SHARE);
  const long = reported.filter((phase) => phase.to - phase.from >= least);
  const causes: { from: Micros; to: Micros; error: string | null; reason: string }[] = [];
  for (const { from: begin, to: end, why } of long.length > 0 ? long : reported.slice(0, 1)) {
    const { error, reason } = why;
    const last = causes.at(-1);
    if (last !== undefined && last.error === error && last.reason === reason) last.to = end;
    else {
      if (last !== undefined) last.to = begin;
      causes.push({ from: begin, to: end, error, reason });
    }
  }
  const [begin] = causes;
  if (begin !== undefined) begin.from = Math.min(from, (reported[0] as Phase).from);
  const end = causes.at(-1);
  if (end !== undefined) end.to = to;
  return causes;
}

/**
 * Returns the longest span in which a group could not read, or null if a member was always busy
 * processing.
 */
export function idleSpan(
  stalled: Stalled,
  circumstances: Circumstances,
): { readonly from: Micros; readonly to: Micros } | null {
  let longest: { readonly from: Micros; readonly to: Micros } | null = null;
  let since: Micros | null = null;
  for (const { from, to, why } of phasesOf(stalled, circumstances)) {
    if (why.busy === true) {
      since = null;
      continue;
    }
    since ??= from;
    if (longest === null || to - since > longest.to - longest.from) longest = { from: since, to };
  }
  return longest;
}

function phasesOf(stalled: Stalled, circumstances: Circumstances): Phase[] {
  const phases: Phase[] = [];
  const bounds = boundsOf(stalled, circumstances);
  bounds.forEach((at, i) => {
    const why = whyAt(stalled, at, circumstances);
    const to = bounds[i + 1] ?? stalled.to;
    const last = phases.at(-1);
    if (last?.why.error === why.error && last.why.reason === why.reason) last.to = to;
    else phases.push({ from: at, to, why });
  });
  return phases;
}

/** Returns the outage's start, followed by each time at which its cause may have changed. */
function boundsOf(stalled: Stalled, circumstances: Circumstances): Micros[] {
  const { partition, client, from, to } = stalled;
  const { watch, faults } = circumstances;
  const states = watch.statesOf(partition);
  const times: Micros[] = states.map(({ at }) => at);
  const brokers = new Set(states.flatMap(({ leader, isr }) => [leader, ...isr]));
  for (const id of brokers) {
    times.push(...watch.machineChanges(brokerName(id), from, to), ...watch.registrationChanges(id));
  }
  for (const run of refusals(stalled, circumstances)) times.push(run.from, run.to + ASKS_AGAIN);
  for (const { at, end, kind } of faults)
    if (KINDS[kind].inTheWay !== undefined) times.push(at, end ?? to);
  if (stalled.of === "reads") {
    for (const open of watch.transactions.of(partition)) times.push(open.from, open.to);
  }
  for (const claim of watch.groups.claimsOf(client, partition)) {
    times.push(claim.at, ...watch.machineChanges(claim.member, from, to));
    const removal = claim.reads ? null : watch.groups.removalOf(client, claim);
    if (removal !== null) times.push(removal.at);
  }
  if (isGroup(client, circumstances)) times.push(...boundsOfGroup(stalled, watch));
  const within = [...new Set(times)].filter((at) => at > from && at < to);
  return [from, ...within.sort((a, b) => a - b)];
}

function isGroup(name: string, { recorder }: Circumstances): boolean {
  return recorder.clients.some(({ group }) => group === name);
}

function refusals({ of, partition, client }: Stalled, circumstances: Circumstances) {
  const { watch, pollErrors } = circumstances;
  return of === "writes" ? watch.refusalsOf(partition) : pollErrors(client);
}

function whyAt(stalled: Stalled, at: Micros, circumstances: Circumstances): Why {
  const { partition, of } = stalled;
  const { watch } = circumstances;
  const claim = watch.groups.claimAt(stalled.client, partition, at);
  const state = watch.statesOf(partition).findLast((one) => one.at <= at);
  if (state === undefined) return waited("the partition had no leader yet");
  const { leader, isr } = state;
  const isOff = (id: number) => watch.machineAt(brokerName(id), at) !== "running";
  if (leader < 0) return waited(leaderless(isr, at, watch));
  if (isOff(leader)) return waited(was([leader], stateWord(watch, [leader], at), ", the leader,"));
  const cutAt = (machine: string) => onTheWay([machine], at, circumstances.faults);
  if (claim?.reads === false || (claim === undefined && isGroup(stalled.client, circumstances)))
    return waited(nobodyReads({ ...stalled, onTheWay: cutAt }, claim, at, watch));
  const holder = claim?.member;
  const client = holder ?? stalled.client;
  if (of === "writes") {
    const reason = tooFewInSync(stalled, isr.length, at, circumstances);
    if (reason !== null) return { error: "NOT_ENOUGH_REPLICAS", reason, known: true };
  }
  const refused = refusals(stalled, circumstances).find(
    (run) => run.from <= at && at < run.to + ASKS_AGAIN,
  );
  if (refused !== undefined && !refused.error.startsWith("NOT_ENOUGH_REPLICAS")) {
    return { error: refused.error, reason: ERRORS[refused.error] ?? "", known: true };
  }
  const known = circumstances.recorder.knownBrokers(client, at);
  if (known.length > 0 && known.every(isOff)) {
    return waited(`${client} knew only ${was(known, "down", ", which")}`);
  }
  const behind = isr.filter(isOff);
  const reason =
    behind.length > 0
      ? was(behind, stateWord(watch, behind, at), ", in the ISR,")
      : onTheWay([client, ...isr.map(brokerName)], at, circumstances.faults);
  // For reads this is not conclusive, since there may have been nothing to read.
  if (reason !== null) return { error: null, reason, known: of === "writes" };
  const open = of === "reads" ? behindTransaction(stalled, claim, at, circumstances) : null;
  if (open !== null) return open;
  if (holder !== undefined) {
    const reason = `its owner ${holder} was busy processing`;
    return { error: null, reason, known: false, busy: true };
  }
  const { clients } = circumstances.recorder;
  const asks = !clients.some(({ name, isApplication }) => isApplication && name === client);
  const found =
    asks || of === "writes"
      ? watch.isRegistered(leader, at)
        ? `cause unknown (the leader, ${brokerName(leader)}, was running)`
        : `${brokerName(leader)}, the leader, was not registered`
      : `${client} did not fetch: it was busy, or its group was rebalancing`;
  return { error: null, reason: found, known: false };
}

/**
 * Detects a consumer that is blocked by an open transaction, which holds either its offsets or
 * records.
 */
function behindTransaction(
  stalled: Stalled,
  claim: Claim | undefined,
  at: Micros,
  { watch, recorder }: Circumstances,
): Why | null {
  const { client: reader, partition } = stalled;
  if (claim !== undefined) {
    const reason = offsetsWithheld(claim, at, watch);
    if (reason !== null) return { error: "UNSTABLE_OFFSET_COMMIT", reason, known: false };
    const member = recorder.clients.find(({ name }) => name === claim.member);
    if (member?.readCommitted !== true) return null;
  }
  const open = watch.transactions.of(partition).find((one) => one.from <= at && at < one.to);
  if (open === undefined) return null;
  // The member may still be processing records that precede the transaction.
  const { groups } = watch;
  if (claim !== undefined && groups.workedWithin(reader, partition, at, open.to)) return null;
  const reason = `${open.transactionalId} had an open transaction there`;
  return { error: null, reason, known: false };
}

const ERRORS: { readonly [error: string]: string } = {
  NO_OFFSET_FOR_PARTITION: "there is no position, and auto.offset.reset=none",
};

function waited(reason: string): Why {
  return { error: null, reason, known: true };
}

/** Explains why a partition has no leader, as in `no leader: b2, the last in the ISR, was down`. */
function leaderless(isr: readonly number[], at: Micros, watch: ClusterWatch): string {
  if (isr.length === 0) return "no leader: the ISR was empty";
  const running = isr.filter((id) => watch.machineAt(brokerName(id), at) === "running");
  const state = watch.isRegistered(running[0] ?? -1, at) ? "not elected yet" : "not registered";
  if (running.length > 0)
    return `no leader: ${was(running, state, ", in the ISR, was running but")}`;
  return `no leader: ${was(isr, "down", ", the last in the ISR,")}`;
}

/** Formats a phrase such as `b2, in the ISR, was down`. */
function was(ids: readonly number[], state: string, which: string): string {
  const names = ids.map(brokerName).join(", ");
  return `${names}${which} ${ids.length > 1 ? "were" : "was"} ${state}`;
}

function stateWord(watch: ClusterWatch, ids: readonly number[], at: Micros): string {
  const frozen = ids.every((id) => watch.machineAt(brokerName(id), at) === "paused");
  return frozen ? "paused" : "down";
}

/**
 * Explains why the ISR is too small for this producer's writes. Returns null if it is large enough
 * or acks is not all.
 */
function tooFewInSync(
  { partition, client }: Stalled,
  inSync: number,
  at: Micros,
  { watch, facts }: Circumstances,
): string | null {
  if ((facts.producers.find(({ name }) => name === client)?.acks ?? -1) !== -1) return null;
  const name = topicOfKey(partition);
  const topic = facts.topics.find((one) => one.name === name);
  const least = watch.minIsrAt(name, at) ?? topic?.minInsyncReplicas ?? 1;
  const replicas = topic?.replicationFactor ?? least;
  const needed = facts.features.minIsrCapped === false ? least : Math.min(least, replicas);
  if (inSync >= needed) return null;
  if (needed <= replicas) return `${plural(inSync, "replica")} in sync, ${needed} required`;
  const has = `${replicas} ${replicas === 1 ? "replica" : "replicas"}`;
  return `min.insync.replicas ${needed} exceeds the ${has} of ${name}`;
}

/** Describes an active network fault that affects one of these nodes, or returns null. */
function onTheWay(
  nodes: readonly string[],
  at: Micros,
  faults: readonly AppliedFault[],
): string | null {
  const fault = faults.find(
    (one) =>
      KINDS[one.kind].inTheWay !== undefined &&
      one.at <= at &&
      (one.end === null || one.end > at) &&
      one.targets.some((target) => nodes.includes(target)),
  );
  return fault === undefined ? null : `${KINDS[fault.kind].inTheWay} ${fault.targets.join(", ")}`;
}

/** Converts a history key such as `orders@2-0` to the partition name `orders-0`. */
export function partitionNameOf(key: string): string {
  return key.includes("@") ? `${topicOfKey(key)}-${partitionOfKey(key)}` : key;
}
