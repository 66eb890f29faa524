/** Waits until every group and consumer has caught up, or has outlasted its timeouts. */
import type { KafkaClientError, TopicPartition } from "../../model/clients/api.ts";
import { CONSUMER_DEFAULTS } from "../../model/clients/config.ts";
import { BY_DURATION } from "../../model/clients/consumer/reset-strategy.ts";
import type { ClusterView, PartitionView } from "../../observe/state/cluster-view.ts";
import { APPLICATION } from "../../scenario/clients/streams.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import { type Round, reachedOffset } from "../../workloads/reader-progress.ts";
import type { ClientParts } from "../assemble/clients.ts";
import { expiringCommits } from "./blocking-settings.ts";
import { whyReaderIsLost } from "./lost-nodes.ts";
import {
  CLUSTER_DOWN,
  longestWait,
  NO_PARTITION,
  type Unrecovered,
  type Why,
  whyPermanent,
  whyUnserved,
} from "./stuck.ts";

/** How long a reader may go without progress. */
interface Patience {
  /** Enough for a healthy reader to return from its poll. */
  readonly poll: Micros;
  /** While its polls fail with a permanent error. Another member might still take over. */
  readonly failing: Micros;
  /** Enough for its slowest timeout to expire, and for it to connect and rejoin after that. */
  readonly silent: Micros;
  /** Why `auto.offset.reset` may leave it without a position, so that waiting does not help. */
  readonly whyNoPosition: string | null;
}

function whyNoReset(strategy: string): string | null {
  if (strategy === "none") return whyPermanent({ code: "NO_OFFSET_FOR_PARTITION" });
  const reason = "it has no position, because no record is recent enough for auto.offset.reset";
  return BY_DURATION.test(strategy) ? reason : null;
}

function patienceOf(scenario: Scenario, own: object, pollTimeout: string): Patience {
  const config = { ...CONSUMER_DEFAULTS, ...TIMEOUTS[scenario.timeouts].consumer, ...own };
  const poll = 2 * (parseDuration(pollTimeout) as Micros) + SECOND;
  const rejoining =
    config["request.timeout.ms"] +
    config["socket.connection.setup.timeout.max.ms"] +
    config["session.timeout.ms"];
  const slowest = Math.max(config["metadata.max.age.ms"], config["max.poll.interval.ms"]);
  const failing = poll + rejoining * MILLISECOND;
  const whyNoPosition = whyNoReset(config["auto.offset.reset"]);
  return { whyNoPosition, poll, failing, silent: failing + slowest * MILLISECOND };
}

/** Each reader's patience. A group has that of its slowest member. */
function patienceByReader(scenario: Scenario): Map<string, Patience> {
  const all = new Map<string, Patience>();
  const consumers = scenario.consumers.flatMap((one) => Array<typeof one>(one.count).fill(one));
  for (const [i, { group = `c${i + 1}`, config, pollTimeout }] of consumers.entries()) {
    const own = patienceOf(scenario, config, pollTimeout);
    const others = all.get(group) ?? own;
    const whyNoPosition = own.whyNoPosition ?? others.whyNoPosition;
    all.set(group, { ...(own.silent > others.silent ? own : others), whyNoPosition });
  }
  const { streams } = scenario;
  if (streams !== undefined && streams.count > 0)
    all.set(APPLICATION, patienceOf(scenario, streams.config, "0s"));
  return all;
}

function endOf(partition: PartitionView): number {
  return partition.newestLeader?.logEndOffset ?? 0;
}

class AwaitedReader {
  readonly patience: Patience;
  /** When it last got further than before in any partition. */
  advancedAt: Micros;
  /** The last error of a poll since then. */
  error: KafkaClientError | null = null;
  /** When it last finished with some records. */
  polledAt: Micros = Number.NEGATIVE_INFINITY;
  readonly #reached = new Map<PartitionView, number>();
  /** The partitions in which its last reset has found no record. It may have had a position before. */
  readonly #resetting = new Set<PartitionView>();

  constructor(patience: Patience, now: Micros) {
    this.patience = patience;
    this.advancedAt = now;
  }

  take({ consumer, records, error }: Round, view: ClusterView, now: Micros): void {
    // After a failed commit, the position may be past records that the group has yet to process.
    for (const place of records > 0 && error !== null ? [] : consumer.assignment()) {
      const partition = view.partition(place.topic, place.partition);
      const offset = reachedOffset(consumer, place) ?? -1;
      if (offset >= 0) this.#resetting.delete(partition);
      // A position beyond the end belongs to a truncated log, and has yet to be corrected.
      if (offset > endOf(partition) || offset <= (this.#reached.get(partition) ?? -1)) continue;
      this.#reached.set(partition, offset);
      this.advancedAt = now;
      this.error = null;
    }
    this.error = error ?? this.error;
    if (records > 0) this.polledAt = now;
  }

  foundNoRecordIn(partition: PartitionView): void {
    this.#resetting.add(partition);
  }

  reachedIn(partition: PartitionView): number {
    return this.#reached.get(partition) ?? 0;
  }

  lacksPosition(partition: PartitionView): boolean {
    if (this.patience.whyNoPosition === null) return false;
    return !this.#reached.has(partition) || this.#resetting.has(partition);
  }

  isBehind(partition: PartitionView): boolean {
    return this.reachedIn(partition) < endOf(partition);
  }
}

export class CatchingUp {
  readonly #parts: ClientParts;
  readonly #hasConverged: boolean;
  readonly #whyStreamsUnserved: string | null;
  readonly #readers = new Map<string, AwaitedReader>();
  /** By consumer and partition name: the leader epoch for which the consumer has ignored metadata. */
  readonly #awaitedEpochs = new Map<string, number>();
  /** The groups that have lost a member to `max.poll.interval.ms` during the wait. */
  readonly #tooSlow = new Set<string>();
  readonly #from: Micros;
  readonly #limit: Micros;
  #rounds = 0;

  /** If the cluster has not converged, the readers have had all of that wait to recover. */
  constructor(parts: ClientParts, hasConverged: boolean) {
    const { world, view } = parts.cluster;
    this.#parts = parts;
    this.#hasConverged = hasConverged;
    this.#whyStreamsUnserved = whyUnserved(parts.scenario, "streams");
    this.#from = world.now;
    this.#limit = world.now + longestWait(parts.scenario);
    for (const [name, patience] of patienceByReader(parts.scenario))
      this.#readers.set(name, new AwaitedReader(patience, world.now));
    world.observers.onStep("OlderEpochReceived", ({ client, topic, partition, cached }) => {
      this.#awaitedEpochs.set(`${client} ${view.partition(topic, partition).name}`, cached);
    });
    world.observers.onStep("ResetFoundNoRecord", ({ topic, partition }, node) => {
      const { name } = world.node(node);
      const group = parts.recorder.clients.find((one) => one.name === name)?.group;
      this.#readers.get(group ?? name)?.foundNoRecordIn(view.partition(topic, partition));
    });
    world.observers.on("PollIntervalExceeded", ({ group }) => void this.#tooSlow.add(group));
    parts.readers.onRound = (round) => {
      this.#readers.get(round.reader)?.take(round, view, world.now);
      this.#rounds++;
    };
  }

  /** Call it again if more may have been written. A reader does not get its time twice. */
  wait(isStopped: () => boolean): void {
    const { world } = this.#parts.cluster;
    const from = world.now;
    while (!isStopped()) {
      const deadlines = [...this.#readers]
        .filter(([name]) => this.#behind(name).length > 0 || this.#awaitsCommit(name))
        .map(([name, reader]) =>
          Math.max(this.#deadlineOf(name, reader), from + reader.patience.poll),
        );
      const until = Math.min(this.#limit, Math.max(0, ...deadlines));
      if (until <= world.now) return;
      // With many readers, looking after every round would take quadratic time.
      const next = this.#rounds + this.#readers.size;
      const isDue = (): boolean => isStopped() || this.#rounds >= next;
      world.runUntilCondition(isDue, Math.min(until, world.now + SECOND));
    }
  }

  /** The readers that are still behind, once for each such partition, and the groups that cannot commit. */
  unrecovered(): Unrecovered[] {
    return [...this.#readers].flatMap(([client, reader]): Unrecovered[] => {
      const whyStuck = (error: { readonly code: string } | null, place: TopicPartition): Why => {
        const reason = whyPermanent(error);
        if (reason !== null) return { reason };
        const { assignment } = this.#parts.cluster.view.partition(place.topic, place.partition);
        return (
          this.#obstacleOf(client) ??
          (assignment === null
            ? NO_PARTITION
            : { reason: this.#otherReason(client, reader, place) })
        );
      };
      const isCutShort = this.#deadlineOf(client, reader) > this.#limit;
      const behind = this.#behind(client).map(
        (one): Unrecovered => ({
          client,
          of: "reads",
          place: { topic: one.topic, partition: one.partition },
          offset: reader.reachedIn(one),
          isCutShort,
          error: reader.error?.code ?? null,
          ...whyStuck(reader.error, one),
        }),
      );
      const { failure, failures, isAbandoned } = this.#parts.readers.commitsOf(client);
      if (behind.length > 0 || failure === null) return behind;
      // A member that has lost its partitions does not repeat its commit, and another may have nothing to
      // commit.
      const isRepeated = failures > 1 && failure.at > this.#from && !isAbandoned;
      const persists = whyPermanent(failure) !== null || isRepeated;
      const { place, code: error } = failure;
      const ofOutsider = this.#whyOutsider(client, failure);
      const why = ofOutsider === null ? whyStuck(failure, place) : { reason: ofOutsider };
      const reason = why.reason ?? expiringCommits(this.#parts.scenario, error);
      return persists ? [{ client, of: "commits", place, error, ...why, reason }] : [];
    });
  }

  /** A group that has members accepts commits only from them [GRP-50]. */
  #whyOutsider(group: string, failure: { consumer: string; code: string }): string | null {
    const { clients } = this.#parts.recorder;
    const members = clients.filter((one) => one.group === group).map(({ name }) => name);
    if (
      failure.code !== "COMMIT_FAILED" ||
      members.length === 0 ||
      members.includes(failure.consumer)
    )
      return null;
    return `${failure.consumer} assigns its own partitions, but uses the group.id of a group that has members`;
  }

  #awaitsCommit(name: string): boolean {
    const { isDue, failure } = this.#parts.readers.commitsOf(name);
    return isDue || failure !== null;
  }

  /** Why waiting cannot help a reader, whatever it does. */
  #obstacleOf(name: string): Why | null {
    if (!this.#hasConverged) return CLUSTER_DOWN;
    const reason =
      whyReaderIsLost(this.#parts, name) ??
      (name === APPLICATION ? this.#whyStreamsUnserved : null);
    return reason === null ? null : { reason };
  }

  #deadlineOf(name: string, reader: AwaitedReader): Micros {
    const { advancedAt, patience, error } = reader;
    if (this.#obstacleOf(name) !== null) return advancedAt + patience.poll;
    const isHopeless =
      whyPermanent(error) !== null || this.#behind(name).every((one) => reader.lacksPosition(one));
    const deadline = advancedAt + (isHopeless ? patience.failing : patience.silent);
    // The next owner of the partitions gets the time to fail too.
    const { failure, isAbandoned } = this.#parts.readers.commitsOf(name);
    const isRetriable = isAbandoned && failure !== null && whyPermanent(failure) === null;
    return isRetriable ? Math.max(deadline, failure.at + patience.failing) : deadline;
  }

  #otherReason(name: string, reader: AwaitedReader, place: TopicPartition): string | null {
    const { cluster, recorder, readers, scenario } = this.#parts;
    const members = recorder.clients.filter((one) => (one.group ?? one.name) === name);
    const partition = cluster.view.partition(place.topic, place.partition);
    const output = name === APPLICATION ? scenario.streams?.to : undefined;
    if (output !== undefined && reader.error !== null && !cluster.view.topics.has(output))
      return `its output topic ${output} does not exist`;
    const epoch = partition.state?.leaderEpoch ?? -1;
    for (const member of members) {
      const awaited = this.#awaitedEpochs.get(`${member.name} ${partition.name}`) ?? -1;
      if (awaited > epoch)
        return `${member.name} ignores metadata from before leader epoch ${awaited}, and the partition is back in epoch ${epoch}`;
    }
    if (reader.lacksPosition(partition)) return reader.patience.whyNoPosition;
    const existing =
      cluster.view.existing.of(place)?.endOn(partition.newestLeader?.broker ?? -1) ?? 0;
    const isAdvancing = cluster.world.now - reader.advancedAt < reader.patience.failing;
    if (isAdvancing && reader.reachedIn(partition) < existing)
      return "it was still reading existing data when the trial ended";
    const isWorking = members.some((one) => readers.working.has(one.name));
    if (isWorking || cluster.world.now - reader.polledAt < reader.patience.failing)
      return this.#tooSlow.has(name)
        ? "its members exceed max.poll.interval.ms while they process records, and lose their partitions"
        : "it was still processing records when the trial ended";
    return members.find(({ delay }) => delay !== undefined)?.delay ?? null;
  }

  #behind(name: string): PartitionView[] {
    const { cluster, recorder, readers } = this.#parts;
    const { topics } = cluster.view;
    const existing = ({ topic, partition }: TopicPartition) => topics.get(topic)?.[partition] ?? [];
    const subscribed = recorder.clients.flatMap(({ group, reads = [] }) =>
      group === name ? reads : [],
    );
    const partitions = [
      ...(readers.assignments.get(name) ?? []).flatMap(existing),
      ...[...new Set(subscribed)].flatMap((topic) => topics.get(topic) ?? []),
    ];
    return partitions.filter((one) => this.#readers.get(name)?.isBehind(one));
  }
}
