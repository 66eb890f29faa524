/**
 * Divides an outage into spans, each with one blocking state. The states are tried in the order in which they
 * prevent a recovery: those of the cluster come before those of the client, which would end by themselves.
 */

import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { OUTAGE_FROM, type Span } from "../../../observe/spans.ts";
import { CAUSED_BY_SETTINGS } from "../../settle/stuck.ts";
import { type FoundCause, findCauses } from "../outages/causes.ts";
import { withCauses, ZOOKEEPER } from "../outages/outages.ts";
import type { Stall } from "../outages/stall.ts";
import { NO_ROOT } from "../outages/wait-for.ts";
import type { BlockedSpan, OutageSpan } from "../outcome.ts";
import { LATE_FROM } from "../traffic/connection-log.ts";
import { coordinatorKeyOf } from "../traffic/frames.ts";
import { errorsOf, placeOf } from "../waits/explain-wait.ts";
import { ASKS_AGAIN } from "../waits/groups.ts";
import { fromChain } from "./chain.ts";
import { ClientAt } from "./client.ts";
import { cutOf, machineTroubleOf } from "./conditions.ts";
import { unservedSession } from "./control-plane.ts";
import { coordinatorOf, unassigned } from "./group.ts";
import { type Blockage, type Evidence, firstOf, type Instant, Period } from "./instant.ts";
import { PartitionAt } from "./partition.ts";
import { failedReadReplica, readReplicaOf, slowReadReplica } from "./read-replica.ts";

/** Returns the spans of an outage, each with its causes and faults. */
export function explainedSpans(stall: Stall, evidence: Evidence): OutageSpan[] {
  const causes = findCauses(stall, evidence);
  const published = causes.map(({ effect: _effect, isUnknown: _isUnknown, ...cause }) => cause);
  return withCauses(divideOutage(stall, evidence, causes), published);
}

/** `causes` are those of the same outage. They decide which faults a span may blame. */
export function divideOutage(
  stall: Stall,
  evidence: Evidence,
  causes?: readonly FoundCause[],
): BlockedSpan[] {
  const unknown: Blockage = { state: "unknown", partition: stall.partition, description: NO_ROOT };
  return new Period(evidence, stall, causes)
    .divide((now) => {
      const seen = blockageOf(now, stall) ?? unknown;
      return seen.state === "unknown" ? (fromChain(now, stall) ?? seen) : seen;
    })
    .map((span) =>
      span.state === "unknown" && span.to - span.from < LATE_FROM
        ? { ...span, description: "too short to explain" }
        : span,
    );
}

/** Returns the parts of a gap in a reader's records in which it had no working leader within reach. */
export function unreadableParts(gap: Stall, evidence: Evidence): Span[] {
  return new Period(evidence, gap).divide((now) => {
    const partition = new PartitionAt(now, gap.partition, true);
    const claim = now.latest(now.watch.groups.claimsOf(gap.client, gap.partition));
    if (claim?.reads === false) return partition.blocked("unassigned", "");
    const client = new ClientAt(now, claim?.member ?? gap.client, partition);
    const follower = readReplicaOf(now, client.node, partition);
    if (follower !== null)
      return partition.unled() ?? failedReadReplica(now, client.node, follower, partition);
    const hangs = client.pending.some(
      ({ connection, request, from, to }) =>
        (request?.api ?? "Fetch") === "Fetch" &&
        connection.acceptor.name === partition.leader &&
        to - from >= OUTAGE_FROM,
    );
    if (hangs) return partition.blocked("no-response", "");
    return (
      partition.unled() ??
      partition.unreachable(client.node, cutOf) ??
      client.misdirected() ??
      client.backingOff()
    );
  });
}

function blockageOf(now: Instant, stall: Stall): Blockage | null {
  if (stall.partition === ZOOKEEPER) return unservedSession(now, stall.client);
  const partition = new PartitionAt(now, stall.partition, true);
  if (stall.of === "writes") return ofWriter(now, stall, partition);
  const place = placeOf(stall, now.evidence);
  const claim = now.latest(now.watch.groups.claimsOf(stall.client, stall.partition));
  if (claim === undefined ? place.members.length > 0 : !claim.reads)
    return refusal(now, stall, partition) ?? partition.unled() ?? unassigned(now, place, claim);
  return ofReader(
    now,
    stall,
    partition,
    new ClientAt(now, claim?.member ?? stall.client, partition),
  );
}

function ofWriter(now: Instant, stall: Stall, partition: PartitionAt): Blockage | null {
  const client = new ClientAt(now, stall.client, partition);
  const needsIsr = awaitsReplicas(now, stall.client);
  return (
    client.isolated() ??
    partition.unled() ??
    refusal(now, stall, partition) ??
    (needsIsr ? partition.underMinIsr() : null) ??
    partition.unreachable(client.node, cutOf) ??
    partition.takingOver() ??
    (needsIsr ? partition.uncommitted() : null) ??
    client.heldByFormerLeader() ??
    client.behindOtherWrites() ??
    ofTransaction(now, client, partition) ??
    ofLeader(now, client, partition) ??
    (needsIsr ? partition.unconfirmedIsr() : null) ??
    (now.isDuring(stall.idle ?? [])
      ? partition.blocked(
          "client-backoff",
          `${client.node} has sent nothing to ${stall.partition} since a send there failed`,
        )
      : null) ??
    ofClient(now, client, partition) ??
    client.behindEarlierBatch() ??
    lookingUpOrBlocked(now, client) ??
    client.unexplained()
  );
}

/**
 * A producer that knows the leader does not wait for its lookups. They go on while it is blocked by a full
 * buffer, or by a send to another partition that no longer exists.
 */
function lookingUpOrBlocked(now: Instant, client: ClientAt): Blockage | null {
  const lookup = client.lookingUp();
  if (lookup === null) return null;
  const deleted = firstOf(writtenBy(now, client.node), (name) =>
    new PartitionAt(now, name).deleted(),
  );
  return client.behindFullBuffer() ?? client.alsoNeeds(deleted) ?? lookup;
}

function ofReader(
  now: Instant,
  stall: Stall,
  partition: PartitionAt,
  client: ClientAt,
): Blockage | null {
  const follower = readReplicaOf(now, client.node, partition);
  return (
    client.isolated() ??
    partition.unled() ??
    refusal(now, stall, partition) ??
    (follower === null
      ? partition.unreachable(client.node, cutOf)
      : failedReadReplica(now, client.node, follower, partition)) ??
    client.heldByFormerLeader() ??
    partition.takingOver() ??
    partition.uncommitted() ??
    ofTransaction(now, client, partition) ??
    restoration(now, stall, client) ??
    openTransaction(now, stall, partition, client) ??
    (follower === null
      ? ofLeader(now, client, partition)
      : (slowReadReplica(now, client.node, follower, partition) ??
        client.unanswered(({ connection }) => connection.acceptor.name === follower))) ??
    ofGroup(now, stall, client) ??
    client.misdirected() ??
    failingPolls(now, stall, partition) ??
    ofProducers(now, stall.client, partition) ??
    ofClient(now, client, partition) ??
    client.lookingUp() ??
    client.unexplained()
  );
}

/** The settings of an application show only in its requests. */
function awaitsReplicas(now: Instant, client: string): boolean {
  const acks =
    now.evidence.facts.producers.find(({ name }) => name === client)?.acks ??
    firstOf(now.period.exchangesOf(client), ({ request }) =>
      request?.api === "Produce" ? request.body.acks : null,
    );
  return (acks ?? -1) === -1;
}

/** Returns the setting under which the client's sends or polls fail. */
function refusal(now: Instant, stall: Stall, partition: PartitionAt): Blockage | null {
  const runs = errorsOf(stall, now.evidence)
    .filter(({ error }) => error in CAUSED_BY_SETTINGS)
    .map((run) => ({ ...run, to: run.to + ASKS_AGAIN }));
  const [run] = now.during(runs);
  return run
    ? partition.blocked("setting", `${CAUSED_BY_SETTINGS[run.error]} (${run.error})`)
    : null;
}

/** A consumer can also fail by itself, for example at a corrupt batch. */
function failingPolls(now: Instant, { client }: Stall, partition: PartitionAt): Blockage | null {
  const [run] = now.during(now.evidence.errors.ofPolls(client));
  return run
    ? partition.blocked("errors", `the polls of ${client} keep failing with ${run.error}`)
    : null;
}

function ofLeader(now: Instant, client: ClientAt, partition: PartitionAt): Blockage | null {
  const trouble = machineTroubleOf(now, client.node);
  return (
    partition.unreachable(client.node) ??
    ofSaturation(now, client, partition) ??
    client.unanswered(({ connection }) => connection.acceptor.name === partition.leader) ??
    (trouble === null ? null : partition.blocked("no-response", `${client.node} ${trouble}`))
  );
}

/** More capacity would hardly shorten an outage that is about as long as the client's own wait. */
function ofSaturation(now: Instant, { node }: ClientAt, partition: PartitionAt): Blockage | null {
  const saturated = partition.saturated(partition.leader ?? node, [node]);
  if (saturated === null) return null;
  const { delay, delayFor = 0 } =
    now.evidence.recorder.clients.find(({ name }) => name === node) ?? {};
  const { from, to } = now.period.span;
  return delay !== undefined && to - from < delayFor + OUTAGE_FROM
    ? partition.blocked("setting", delay)
    : saturated;
}

function ofClient(now: Instant, client: ClientAt, partition: PartitionAt): Blockage | null {
  const { node } = client;
  const { delay } = now.evidence.recorder.clients.find(({ name }) => name === node) ?? {};
  const fatal = now.watch.libraries
    .fatalSince([node], now.period.span.from)
    .find(({ from }) => !now.isBefore(from));
  if (fatal !== undefined)
    return partition.blocked(
      "errors",
      `the library of ${node} has reported a fatal error (${fatal.code})`,
    );
  return (
    client.unanswered(({ request }) => request?.api !== "Fetch" && request?.api !== "Produce") ??
    client.misdirected() ??
    client.rejected() ??
    client.backingOff() ??
    (delay === undefined ? null : partition.blocked("setting", delay))
  );
}

/** A transaction needs its coordinator, and every partition that it writes to. */
function ofTransaction(now: Instant, client: ClientAt, own: PartitionAt): Blockage | null {
  const id = now.watch.transactions.idOf(client.node);
  if (id === undefined) return null;
  const home = coordinatorOf(now, TRANSACTIONS_TOPIC, id);
  const { leader: coordinator } = home;
  const written = writtenBy(now, client.node).map((name) => new PartitionAt(now, name));
  const ofMarkers =
    coordinator === null
      ? null
      : firstOf(written, (partition) => partition.unreachable(coordinator));
  return (
    home.unwritable() ??
    home.unreachable(client.node) ??
    ofOtherWrites(now, client, own) ??
    client.behindFormerCoordinator(home) ??
    (ofMarkers && { ...ofMarkers, description: `its coordinator ${ofMarkers.description}` }) ??
    firstOf(written, ({ leader }) => (leader === null ? null : home.unreachable(leader)))
  );
}

function writtenBy(now: Instant, node: string): string[] {
  const { traffic } = now.watch;
  return traffic
    .partitionsOf(node)
    .filter((name) => now.latest(traffic.routesOf(node, name)) !== undefined);
}

/**
 * A transaction, or the flush of a stream application, makes a client wait for its writes to other
 * partitions.
 */
function ofOtherWrites(now: Instant, client: ClientAt, own: PartitionAt): Blockage | null {
  const others = writtenBy(now, client.node).filter((name) => name !== own.name);
  const needsIsr = awaitsReplicas(now, client.node);
  return firstOf(others, (name) => {
    const other = new PartitionAt(now, name);
    return client.alsoNeeds(
      (needsIsr ? other.unwritable() : (other.unled() ?? other.takingOver())) ??
        other.unreachable(client.node) ??
        new ClientAt(now, client.node, other).heldByFormerLeader(),
    );
  });
}

/** A member polls nothing while it waits for a commit or for its offsets. */
function ofGroup(now: Instant, stall: Stall, client: ClientAt): Blockage | null {
  if (stall.client === client.node) return null;
  const home = coordinatorOf(now, OFFSETS_TOPIC, stall.client);
  return (
    home.unwritable() ??
    home.unreachable(client.node) ??
    client.unanswered(({ request }) => request !== null && coordinatorKeyOf(request) !== null) ??
    (now.evidence.facts.streams
      ? ofOtherWrites(now, client, new PartitionAt(now, stall.partition))
      : null)
  );
}

/** A member of a stream application reads the changelog of a partition before it processes that partition. */
function restoration(now: Instant, stall: Stall, client: ClientAt): Blockage | null {
  const { groups } = now.watch;
  now.dependOn(groups.restorationsOf(stall.partition));
  const name = groups.restoringAt(stall.client, stall.partition, now.at);
  if (name === null) return null;
  const changelog = new PartitionAt(now, name);
  const own = changelog.blocked("unassigned", `${client.node} is restoring its state from ${name}`);
  const cause =
    changelog.unled() ??
    changelog.unreachable(client.node) ??
    openTransaction(now, stall, changelog, client);
  return cause === null
    ? own
    : { ...cause, description: `${own.description}; ${cause.description}` };
}

/** An open transaction holds either a consumer's offsets or its records. */
function openTransaction(
  now: Instant,
  stall: Stall,
  partition: PartitionAt,
  { node }: ClientAt,
): Blockage | null {
  const { groups, transactions } = now.watch;
  const [withheld] = now.during(groups.withheldFrom(node));
  if (withheld !== undefined) {
    const holder =
      withheld.producerId < 0
        ? "a pending commit"
        : `an open transaction of ${transactions.nameOf(withheld.producerId)}`;
    return partition.blocked("open-transaction", `${holder} holds the offsets of ${stall.client}`);
  }
  const { readCommitted, group } =
    now.evidence.recorder.clients.find(({ name }) => name === node) ?? {};
  if (group !== undefined && !readCommitted) return null;
  const [oldest] = now.during(transactions.of(partition.name)).sort((a, b) => a.from - b.from);
  return oldest
    ? partition.blocked(
        "open-transaction",
        `a transaction of ${oldest.transactionalId} is still open`,
      )
    : null;
}

/**
 * A reader also waits for records that have yet to reach the leader. With acks=0, those count as
 * acknowledged.
 */
function ofProducers(now: Instant, reader: string, partition: PartitionAt): Blockage | null {
  const { noWrites, facts } = now.evidence;
  const through = (producer: string, blockage: Blockage | null): Blockage | null =>
    blockage && {
      ...blockage,
      description: `${reader} waits for ${producer} to write; ${blockage.description}`,
    };
  const [starving] = now.during(noWrites.filter((stall) => stall.partition === partition.name));
  if (starving !== undefined) return through(starving.client, ofWriter(now, starving, partition));
  return firstOf(facts.producers, ({ name, acks }) => {
    if (acks === -1 || !writtenBy(now, name).includes(partition.name)) return null;
    return through(
      name,
      new ClientAt(now, name, partition).misdirected() ??
        (acks === 0 ? partition.unreachable(name) : null),
    );
  });
}
