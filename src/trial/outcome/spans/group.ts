/** The blocking states of a consumer group in which no running member reads the partition. */
import { OFFSETS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { Micros } from "../../../sim/index.ts";
import type { Claim } from "../outages/group-readers.ts";
import { coordinatorKeyOf } from "../traffic/frames.ts";
import { boundsOfGroup, type GroupPlace, isUnnoticed } from "../waits/groups.ts";
import { ClientAt } from "./client.ts";
import { cutOf, stopOf } from "./conditions.ts";
import { withoutControlPlane } from "./control-plane.ts";
import { type Blockage, firstOf, type Instant } from "./instant.ts";
import { PartitionAt } from "./partition.ts";

export function coordinatorOf(now: Instant, topic: string, key: string): PartitionAt {
  return new PartitionAt(now, now.watch.homeOf(topic, key) ?? `${topic}-0`);
}

/** `last` is the partition's last owner, if it ever had one. */
export function unassigned(now: Instant, place: GroupPlace, last: Claim | undefined): Blockage {
  const { group, partition, members } = place;
  const blocked = (description: string): Blockage => ({
    state: "unassigned",
    partition,
    description,
  });
  now.dependOn(boundsOfGroup(place, now.watch));
  const running = members.filter((member) => stopOf(now, member) === null);
  if (running.length === 0 && members.length > 0)
    return blocked(`no member of ${group} is running`);
  const home = coordinatorOf(now, OFFSETS_TOPIC, group);
  const isCutOff = running.every((member) => home.unreachable(member, cutOf) !== null);
  const ofCoordinator =
    home.unwritable() ?? firstOf(isCutOff ? running : [], (member) => home.unreachable(member));
  // The internal topic is not created until a member's request for its coordinator arrives.
  const awaitsRequest = !home.exists && ofCoordinator?.state === "no-leader";
  if (ofCoordinator !== null && !awaitsRequest) return ofCoordinator;
  const ofOwner = absentMember(now, place, last, home);
  if (ofOwner !== null) return blocked(ofOwner);
  const ofRequests = firstOf(
    running,
    (member) =>
      home.unreachable(member) ??
      new ClientAt(now, member, home).unanswered(
        ({ request }) => request === null || coordinatorKeyOf(request) !== null,
      ),
  );
  const ofCluster = ofRequests ?? ofCoordinator;
  if (ofCluster !== null) return ofCluster;
  const ordinary = ordinaryWait(now, place, last, home);
  if (ordinary !== null) return blocked(ordinary);
  return (
    withoutCoordinator(now, group, running, home) ??
    firstOf(running, (member) => new ClientAt(now, member, home).rejected()) ??
    blocked(`no running member of ${group} owns ${partition}`)
  );
}

/** Brokers learn from the controller who the coordinator is. */
function withoutCoordinator(
  now: Instant,
  group: string,
  members: readonly string[],
  home: PartitionAt,
): Blockage | null {
  const rebalances = now.watch.groups.rebalancesOf(group);
  const isLooking = (member: string): boolean => {
    const times = now.period
      .exchangesOf(member)
      .flatMap(({ rejection, to }) => (rejection?.api === "FindCoordinator" ? to : []));
    const [first = Infinity, last = 0] = [times[0], times.at(-1)];
    return (
      now.isDuring([{ from: first, to: last }]) &&
      !rebalances.some(({ from, to }) => from < last && first < to)
    );
  };
  return members.length > 0 && members.every(isLooking)
    ? withoutControlPlane(now, home.blocked("errors", `${group} gets no coordinator`))
    : null;
}

function absentMember(
  now: Instant,
  { group, partition }: GroupPlace,
  last: Claim | undefined,
  home: PartitionAt,
): string | null {
  const { watch, at } = now;
  const { groups } = watch;
  const next = groups.claimsOf(group, partition).find((claim) => claim.at > at && claim.reads);
  const expiry = groups.nextExpired(group, at);
  if (expiry !== null && now.isBefore(expiry.at) && expiry.at <= (next?.at ?? Infinity)) {
    const { member, joinedAt } = expiry;
    const since = Math.min(joinedAt, last?.member === member ? last.at : joinedAt);
    const exit = watch
      .stopsOf(member)
      .findLast((stop) => stop.state === "down" && since <= stop.at && stop.at <= at);
    const setting = `${groups.usesConsumerProtocol(group, at) ? "group.consumer." : ""}session.timeout.ms`;
    const again =
      exit && hasMoved(now, home, exit.at, expiry.at)
        ? "; a new coordinator restarts that timer"
        : "";
    if (exit !== undefined || watch.machineAt(member, at) === "paused")
      return `${group} waits for the session of ${member} to expire (${setting})${again}`;
  }
  if (last === undefined || !now.isBefore(groups.removalOf(group, last)?.at ?? Infinity))
    return null;
  const stop = stopOf(now, last.member);
  return stop && `the partition's last owner ${last.member} ${stop}`;
}

/** True if a broker was elected to lead the coordinator's partition between these times. */
function hasMoved({ watch }: Instant, home: PartitionAt, from: Micros, to: Micros): boolean {
  const states = watch.statesOf(home.name);
  return states.some(
    ({ at, leader }, i) => from < at && at < to && leader >= 0 && leader !== states[i - 1]?.leader,
  );
}

function ordinaryWait(
  now: Instant,
  place: GroupPlace,
  last: Claim | undefined,
  home: PartitionAt,
): string | null {
  const { watch, at } = now;
  const { group, partition } = place;
  if (last === undefined && isUnnoticed(place, at, watch))
    return `${group} has not noticed the new partition (metadata.max.age.ms)`;
  const holdings = watch.groups.holdingsOf(group, partition);
  const heir = holdings.find((holding) => holding.at > at)?.member;
  if (now.latest(holdings)?.member === null && heir && stopOf(now, heir) === null)
    return `${partition} is free, and waits for a heartbeat of ${heir} (group.consumer.heartbeat.interval.ms)`;
  const [rebalance] = watch.groups.usesConsumerProtocol(group, at)
    ? []
    : now.during(watch.groups.rebalancesOf(group));
  if (rebalance === undefined) return null;
  const start = now.latest(rebalance.starts);
  const isDelayed =
    start?.isInitial &&
    brokerName(start.broker) === home.leader &&
    watch.startedAt(start.broker, at) <= start.at;
  if (isDelayed)
    return `${group} is rebalancing, and waits for more members (group.initial.rebalance.delay.ms)`;
  const late = rebalance.last;
  return `${group} is rebalancing${late !== null && now.isBefore(late.at) ? `, and waits for ${late.member} to rejoin` : ""}`;
}
