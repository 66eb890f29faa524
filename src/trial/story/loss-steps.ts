/** Follows lost records from their acknowledgment to the election or restart that left them out. */

import { brokerName } from "../../observe/state/roles.ts";
import { formatTime, type Micros } from "../../sim/index.ts";
import { joinRoots, rankOf } from "../outcome/outages/root-causes.ts";
import type { AcceptedWrites, LogEvent } from "../outcome/records/log-events.ts";
import { partitionOfKey, topicOfKey } from "../outcome/records/topic-incarnations.ts";
import { formatOffsets } from "../phrases.ts";
import { formatAmount, volumeOf } from "../volume.ts";
import type { PartitionPast, Step } from "./partition-past.ts";

export interface LostWrite {
  readonly producer: string;
  readonly sentAt: Micros;
  readonly acknowledgedAt: Micros;
  /** Undefined if no client learned it. */
  readonly offset: number | undefined;
  /** Its size, if its producer has a `throughput`. */
  readonly bytes?: number | undefined;
}

/** The records that one leader accepted and that went missing together. */
interface Occasion {
  readonly run: AcceptedWrites | undefined;
  /** The restart after which that leader no longer had them. */
  readonly restart: LogEvent | undefined;
  readonly writes: LostWrite[];
}

/** If records were lost on several occasions, this follows the largest, and names one other restart. */
export function lossSteps(lost: readonly LostWrite[], past: PartitionPast): Step[] {
  const { watch, facts } = past.recorded;
  const runs = watch.logs.acceptedIn(topicOfKey(past.name), partitionOfKey(past.name));
  const occasions: Occasion[] = [];
  for (const write of lost.toSorted((a, b) => a.acknowledgedAt - b.acknowledgedAt)) {
    const isUnconfirmed = facts.producers.find(({ name }) => name === write.producer)?.acks === 0;
    const accepted = isUnconfirmed ? undefined : acceptorOf(write, runs, past);
    const removal = accepted && removalOf(write, accepted, past);
    const restart = removal?.kind === "truncated" ? undefined : removal;
    const known = occasions.find((one) => one.run === accepted && one.restart === restart);
    if (known === undefined) occasions.push({ run: accepted, restart, writes: [write] });
    else known.writes.push(write);
  }
  const main = occasions.reduce((a, b) => (b.writes.length > a.writes.length ? b : a));
  const { run, writes } = main;
  const others = occasions.flatMap(({ run: own, restart, writes: rest }): Step[] => {
    // A broker that does not lead again loses only its own copy.
    const next =
      restart && past.logs.find((one) => one.kind === "leads" && one.at >= ends(rest)[1].sentAt);
    if (restart === undefined || restart === main.restart || next?.broker !== own?.broker)
      return [];
    return [past.shortening(restart, ends(rest)[0].sentAt)];
  });
  const steps = run === undefined ? unconfirmed(writes, past) : acknowledged(writes, run, past);
  return [...steps, ...others.slice(-1)];
}

/**
 * Two leaders can each accept a record at the same offset. The lost one was answered while it was in
 * flight.
 */
function acceptorOf(
  write: LostWrite,
  runs: readonly AcceptedWrites[],
  past: PartitionPast,
): AcceptedWrites | undefined {
  const { offset = -1, sentAt, acknowledgedAt } = write;
  const possible = runs.filter(
    (one) => one.from <= acknowledgedAt && one.firstOffset <= offset && offset <= one.lastOffset,
  );
  if (possible.length < 2) return possible[0];
  const timely = possible.filter(({ responses: { times, lastOffsets } }) => {
    const at = times[lastOffsets.findIndex((last) => last >= offset)] as Micros;
    return sentAt <= at && at <= acknowledgedAt;
  });
  return timely.findLast((one) => removalOf(write, one, past)) ?? timely.at(-1) ?? possible.at(-1);
}

/** Returns the truncation or restart after which the broker that accepted a write no longer had it. */
function removalOf(
  write: LostWrite,
  run: AcceptedWrites,
  past: PartitionPast,
): LogEvent | undefined {
  return past.logs.find(
    (one) =>
      one.broker === run.broker &&
      one.at >= respondedAt(run, write) &&
      one.end <= (write.offset ?? -1) &&
      one.kind !== "leads",
  );
}

function ends(writes: readonly LostWrite[]): [first: LostWrite, last: LostWrite] {
  return [writes[0] as LostWrite, writes.at(-1) as LostWrite];
}

function formatWrites(writes: readonly LostWrite[]): string {
  const volume = volumeOf(writes.map(({ bytes = 0 }) => bytes));
  return formatAmount({ records: writes.length, volume });
}

function until(from: Micros, to: Micros): string {
  return formatTime(from) === formatTime(to) ? "" : `, until ${formatTime(to)}`;
}

/** When the broker first responded. It may have stopped by the time that the producer got a response. */
function respondedAt({ responses }: AcceptedWrites, write: LostWrite): Micros {
  const { offset = 0, sentAt, acknowledgedAt } = write;
  const { times, lastOffsets } = responses;
  const first = times.find((at, i) => at >= sentAt && (lastOffsets[i] as number) >= offset);
  return Math.min(first ?? acknowledgedAt, acknowledgedAt);
}

function acknowledged(
  writes: readonly LostWrite[],
  run: AcceptedWrites,
  past: PartitionPast,
): Step[] {
  const { broker, from } = run;
  const [{ acknowledgedAt: at, sentAt }, latest] = ends(writes);
  const [lowest, highest] = ends(writes.toSorted((a, b) => (a.offset ?? 0) - (b.offset ?? 0)));
  const first = lowest.offset ?? 0;
  const last = highest.offset ?? 0;
  const began = respondedAt(run, lowest);
  const lacking = past.logs.filter((one) => one.at > from && (one.end <= last || one.isDamaged));
  const removalAt = (replica: number): LogEvent | undefined =>
    lacking.find((one) => one.broker === replica && one.kind !== "leads" && one.at > latest.sentAt);
  const removal = removalAt(broker);
  const successor = lacking.find(
    (one) => one.kind === "leads" && (one.broker !== broker || one.at > latest.sentAt),
  );
  const isStale = successor !== undefined && successor.at < latest.sentAt;
  const records = `${formatWrites(writes)} (${formatOffsets(first, last)})`;
  const verb = isStale && successor.at < began ? "still acknowledges" : "acknowledges";
  const ending = until(began, respondedAt(run, highest));
  const step = {
    at: began,
    lost: writes.length,
    description: `${brokerName(broker)} ${verb} ${records}${ending}`,
    // The offsets say how many records they are, unless other records lie between them.
    ...(writes.length === last - first + 1 && {
      brief: `${brokerName(broker)} ${verb} ${formatOffsets(first, last)}${ending}`,
    }),
  };
  const steps = removal === undefined ? [] : [past.shortening(removal, sentAt)];
  if (successor === undefined) return [step, ...steps];
  // An election that the same leader came through with its records did not lose them.
  const since = successor.broker === broker ? latest.sentAt : from;
  const election = past.elections.findLast(
    (one) => one.leader === successor.broker && one.at <= successor.at && one.at > since,
  );
  if (election !== undefined) steps.push(...past.election(election));
  const deposal = past.states.find((one) => one.at > from && one.leader !== broker);
  if (successor.broker === broker) {
    // Replicas that had left the ISR could not take over.
    const stop = past.recorded.watch
      .stopsOf(brokerName(broker))
      .findLast((one) => one.at <= successor.at);
    const left = stop && deposal?.replicas.flatMap((replica) => past.leftIsr(replica, stop.at));
    return [step, ...steps, ...(left ?? [])];
  }
  if (deposal && election && deposal.leader >= 0 && deposal.at < election.at)
    steps.push(...past.election(deposal).map((one): Step => ({ ...one, isDetail: true })));
  // The new leader either had the records and lost them, or never fetched them.
  const own = removalAt(successor.broker);
  const loss = own && own.at <= successor.at ? past.shortening(own, sentAt) : undefined;
  const left = past.leftIsr(successor.broker, latest.acknowledgedAt);
  if (loss !== undefined && left.length === 0 && loss.because?.length !== 0)
    return [step, loss, ...steps];
  const lag = successor.at < at ? null : past.lagging(successor.broker, broker, at);
  return [...left, { ...step, because: lag?.isOver ? [] : lag?.faults }, ...steps];
}

/** With acks=0, a send succeeds whether or not a broker receives it. */
function unconfirmed(writes: readonly LostWrite[], past: PartitionPast): Step[] {
  const [{ acknowledgedAt: at, sentAt, producer }, latest] = ends(writes);
  const records = `${formatWrites(writes)} for ${past.name}`;
  const description = `${producer} counts ${records} as written without a broker's response${until(at, latest.acknowledgedAt)}`;
  // The producer may not have learned of an election yet.
  const states = past.states.filter((one) => one.at <= at && one.leader >= 0);
  const leader = states.at(-1)?.leader ?? -1;
  const former = states.findLast((one) => one.leader !== leader)?.leader;
  const rootAt = (broker: number, time: Micros) => {
    const [node, state] = [brokerName(broker), past.stateAt(time, sentAt)];
    return joinRoots([state.nodeFault(node), state.linkFault(producer, node)]);
  };
  const middle = (writes[writes.length >> 1] as LostWrite).acknowledgedAt;
  const root = leader < 0 ? null : rootAt(leader, middle);
  const removal = past.logs.find(
    ({ kind, broker, at }) => kind !== "leads" && at > sentAt && [leader, former].includes(broker),
  );
  const shortening = removal && past.shortening(removal, sentAt);
  const isRemoved = shortening !== undefined && shortening.because?.length !== 0;
  const election = past.elections.findLast(
    (one) =>
      one.at <= (isRemoved ? shortening.at : latest.acknowledgedAt) &&
      (one.at >= sentAt || removal?.broker === former),
  );
  const steps = [...(election ? past.election(election) : []), ...(isRemoved ? [shortening] : [])];
  const isExplained = steps.some(({ because = [] }) => because.length > 0);
  const because = isExplained && rankOf(root) > 0 ? [] : root?.faults;
  return [{ at, description, because, lost: writes.length }, ...steps];
}
