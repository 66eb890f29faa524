/** Explains an outage phase by phase, with the wait-for chain that held in each phase. */
import { OFFSETS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { OUTAGE_FROM } from "../../../observe/spans.ts";
import type { Micros } from "../../../sim/index.ts";
import type { Cause, Outage } from "../outcome.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import {
  type Circumstances,
  errorsOf,
  explainWait,
  membersOf,
  placeOf,
} from "../waits/explain-wait.ts";
import { ASKS_AGAIN, boundsOfGroup } from "../waits/groups.ts";
import { unwritable } from "../waits/requests.ts";
import { ZOOKEEPER } from "./outages.ts";
import { PastState, type Recorded } from "./past-state.ts";
import { faultsOf, formatRoot, type RootCause } from "./root-causes.ts";
import type { Stall } from "./stall.ts";
import { formatChain, formatEffect, isUnknown } from "./wait-for.ts";

/** A cause with the parts from which a span words its own sentence. */
export interface FoundCause extends Cause {
  /** What the root led to, such as `the producer waited for the leader b3`. */
  readonly effect: string;
  /** The chain ends at nothing that explains the wait. */
  readonly isUnknown: boolean;
}

type Explanation = Omit<FoundCause, "from" | "to">;

interface Phase {
  readonly from: Micros;
  to: Micros;
  why: Explanation;
}

/** Phases shorter than this duration, or than this share of the outage, are omitted. */
const PHASE_FROM: Micros = 300_000;
const PHASE_SHARE = 0.05;
const STATE_FROM: Micros = 100_000;
/** An outage is also examined at this many even steps, because not every change further down is a bound. */
const SAMPLES = 16;

/** Returns the causes of an outage in order. They cover all of it. */
export function findCauses(stall: Stall, circumstances: Circumstances): FoundCause[] {
  const { from, to } = stall;
  const reported = phasesOf(stall, { ...circumstances, leastDelay: OUTAGE_FROM });
  const least = Math.max(PHASE_FROM, (to - from) * PHASE_SHARE);
  // A short phase without any obstacle is the client's backoff after the previous one.
  const long = reported.filter(({ from, to, why }) => {
    const isClear = why.isUnknown && reported.length > 1;
    return to - from >= Math.max(least, isClear ? ASKS_AGAIN : 0);
  });
  const kept = withGapsFilled(
    reported,
    long.length > 0 ? long : longestOf(reported),
    least + ASKS_AGAIN,
  );
  const causes: { -readonly [K in keyof FoundCause]: FoundCause[K] }[] = [];
  for (const { from: begin, to: end, why } of [...leadIn(reported, kept[0]), ...kept]) {
    const { error, reason } = why;
    const last = causes.at(-1);
    if (last !== undefined && last.error === error && last.reason === reason) {
      last.to = end;
      last.root = continued(last.root, why.root);
    } else {
      if (last !== undefined) last.to = begin;
      causes.push({ from: begin, to: end, ...why });
    }
  }
  const [begin] = causes;
  if (begin !== undefined) begin.from = from;
  const end = causes.at(-1);
  if (end !== undefined) end.to = to;
  return causes.map((cause) => {
    const operation = operationBehind(cause, stall, circumstances.watch);
    return operation === undefined ? cause : { ...cause, operation };
  });
}

/** One wait goes on when a fault takes over from another that had the same effect, so it names both. */
function continued(root: Cause["root"], next: Cause["root"]): RootCause | null {
  return root?.faults === undefined ? root : { ...root, faults: faultsOf([root, next]) };
}

/** The topic settings that make a leader respond with these errors. */
const SETTING_OF: { readonly [error: string]: string } = {
  NOT_ENOUGH_REPLICAS: "min.insync.replicas",
  MESSAGE_TOO_LARGE: "max.message.bytes",
};

function operationBehind(
  { from, to, error }: Cause,
  { partition }: Stall,
  watch: Recorded["watch"],
): Cause["operation"] {
  const [topic, at] = [topicOfKey(partition), (from + to) / 2];
  const setting = SETTING_OF[error ?? ""] ?? "";
  return watch.operator.last(
    at,
    (one) => one.kind === "configure" && one.topic === topic && setting in one.settings,
  );
}

/** Counts the errors of brokers and of the client's library during an outage. */
export function errorsDuring(
  stall: Stall,
  circumstances: Circumstances,
): Pick<Outage, "rejected" | "reported"> {
  const { of, client, partition } = stall;
  const { watch, errors, recorder } = circumstances;
  const others = of === "writes" ? [partition] : membersOf(client, circumstances);
  // An application's history is derived from the wire, so it does not show what its library returned.
  const isWireOnly = recorder.clients.some(
    (one) => one.name === client && one.application !== undefined,
  );
  const own = errors.counts.within([of === "writes" ? `${client} ${partition}` : client], stall);
  return {
    rejected: watch.rejected.within([client, ...others], stall),
    reported: (isWireOnly ? [] : own).map((error) => {
      const message = watch.libraries.messageOf([client, ...others], error);
      return message === "" ? error : { ...error, message };
    }),
  };
}

/** Adds the longest phase of each gap of `limit` or more, so that no cause is stretched far beyond its end. */
function withGapsFilled(phases: readonly Phase[], kept: readonly Phase[], limit: Micros): Phase[] {
  let start = 0;
  return [...kept, null].flatMap((phase) => {
    const end = phase === null ? phases.length : phases.indexOf(phase);
    const gap = phases.slice(start, end);
    start = end + 1;
    const isLong = (gap.at(-1)?.to ?? 0) - (gap[0]?.from ?? 0) >= limit;
    const added = isLong ? withGapsFilled(gap, longestOf(gap), limit) : [];
    return phase === null ? added : [...added, phase];
  });
}

function longestOf(phases: readonly Phase[]): Phase[] {
  return phases.toSorted((a, b) => b.to - b.from - (a.to - a.from)).slice(0, 1);
}

/**
 * The first cause is dated to the outage's start. If its fault began much later, this returns the
 * omitted phase that explains the start instead.
 */
function leadIn(phases: readonly Phase[], first: Phase | undefined): Phase[] {
  const root = first?.why.root;
  if (first === undefined || root == null) return [];
  const onset = phases.findIndex(
    ({ why }) => why.root !== null && formatRoot(why.root) === formatRoot(root),
  );
  const delay = (phases[onset]?.from ?? 0) - (phases[0]?.from ?? 0);
  return delay < PHASE_FROM ? [] : longestOf(phases.slice(0, onset));
}

function phasesOf(stall: Stall, circumstances: Circumstances): Phase[] {
  const phases: Phase[] = [];
  const bounds = boundsOf(stall, circumstances);
  bounds.forEach((at, i) => {
    const to = bounds[i + 1] ?? stall.to;
    // A request follows the event that causes it by a moment, or by a backoff.
    const early = explain(stall, at + Math.floor(Math.min(STATE_FROM, to - at) / 2), circumstances);
    const why = early.isUnknown ? explain(stall, Math.floor((at + to) / 2), circumstances) : early;
    const last = phases.at(-1);
    if (last?.why.error === why.error && last.why.reason === why.reason) {
      last.to = to;
      last.why = { ...last.why, root: continued(last.why.root, why.root) };
    } else phases.push({ from: at, to, why });
  });
  return phases;
}

/** Returns the outage's start, followed by each time at which its chain may have changed. */
function boundsOf(stall: Stall, circumstances: Circumstances): Micros[] {
  const { partition, client, from, to } = stall;
  const { watch, faults } = circumstances;
  const members = membersOf(client, circumstances);
  const home = members.length > 0 ? watch.homeOf(OFFSETS_TOPIC, client) : null;
  const times = [
    ...watch.changesOf(home === null ? [partition] : [partition, home]),
    ...[client, ...members]
      .flatMap((node) => watch.traffic.exchangesOf(node, stall))
      .flatMap((exchange) =>
        exchange.to - exchange.from < PHASE_FROM ? [] : [exchange.from, exchange.to],
      ),
    ...errorsOf(stall, circumstances).flatMap((run) => [run.from, run.to + ASKS_AGAIN]),
    ...watch.libraries.fatalSince([client, ...members], from).map((error) => error.from),
    ...faults.flatMap(({ at, end }) => [at, end ?? to]),
    // The end of a session takes time only on a slow disk.
    ...watch.expiries.times.filter((at) =>
      watch
        .votersAt(at)
        .some(
          (voter) => watch.traffic.slowSyncsOf(voter, { from: at, to: at + STATE_FROM }).length > 0,
        ),
    ),
    ...watch.transactions.of(partition).flatMap((open) => [open.from, open.to]),
    ...(stall.idle ?? []).flatMap((idle) => [idle.from + ASKS_AGAIN, idle.to]),
    ...(members.length > 0 ? boundsOfGroup(placeOf(stall, circumstances), watch) : []),
  ];
  if (partition === ZOOKEEPER) times.push(...faults.map(({ end }) => (end ?? to) + OUTAGE_FROM));
  if (stall.of === "reads") times.push(from + placeOf(stall, circumstances).refreshTime);
  const step = Math.max(PHASE_FROM, Math.ceil((to - from) / SAMPLES));
  for (let at = from + step; at < to; at += step) times.push(at);
  return [from, ...lasting(times, stall)];
}

/** Skips the states that last too briefly to be reported, unless they are all there is. */
function lasting(times: readonly Micros[], { from, to }: Stall): Micros[] {
  const within = times.filter((at) => at > from && at < to).sort((a, b) => a - b);
  let last = from;
  return within.filter((at, i) => {
    const isKept = (within[i + 1] ?? to) - at >= STATE_FROM || at - last >= ASKS_AGAIN;
    if (isKept) last = at;
    return isKept;
  });
}

function explain(stall: Stall, at: Micros, circumstances: Circumstances): Explanation {
  const chain = explainWait(stall, at, circumstances);
  const { subject, root, waits, operation, error = null } = chain;
  const stuck = circumstances.stuck.find(
    ({ client, partition }) =>
      client === stall.client &&
      partition === stall.partition &&
      stall.to >= circumstances.readersEnd,
  );
  // The reason that decided the status also explains the outage that never ended.
  const verdict = isUnknown(chain) || (chain.transaction && root === null) ? stuck?.reason : null;
  const told = verdict == null ? chain : { ...chain, isOrdinary: true as const };
  const reason = [formatChain(subject, told), verdict].filter(Boolean).join(", because ");
  return {
    error,
    reason,
    effect: formatEffect(subject, chain),
    root,
    waits,
    ...(operation && { operation }),
    isUnknown: isUnknown(told),
  };
}

/** Describes what blocks writes with acks=all to the first of these partitions that is blocked right now. */
export function blockedWrites(
  partitions: readonly string[],
  recorded: Recorded,
  now: Micros,
): string | null {
  recorded.watch.stalls.flush(now + 1);
  const state = new PastState(recorded, now, now);
  for (const partition of partitions) {
    const chain = unwritable(state, partition, null);
    if (chain?.root != null) return formatChain(`writes to ${partition}`, chain);
  }
  return null;
}
