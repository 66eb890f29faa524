/**
 * Tests the reasons that a result prints against the trace. Each kind of statement has a rule here, and a
 * reason that no rule recognizes is reported too.
 */

import type { Episode } from "../../src/checks/group-accounts.ts";
import { actsLike } from "../../src/faults/alike.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { type Span, topicOf } from "./facts.ts";
import type { Leadership, Trace } from "./trace.ts";

/** What a reason is about. */
interface Subject {
  readonly trace: Trace;
  /** The client or the group. */
  readonly client: string;
  readonly partition: string;
}

type Rule<About> = readonly [
  statement: RegExp,
  isTrue: (about: About, ...parts: string[]) => boolean,
];
type Waiting = Subject & Span & { readonly reason: string; readonly upToStatement?: string };
type OfRecords = Subject & { readonly episode: Episode; readonly isSkip: boolean };

const OFFSETS = "__consumer_offsets-";
const TRANSACTIONS = "__transaction_state-";
const nameOf = ({ topic, partition }: { topic: string; partition: number }): string =>
  `${topic}-${partition}`;
const idsOf = (brokers: string): number[] => (brokers.match(/\d+/g) ?? []).map(Number);

/** A statement is about the partition that the chain has last named, or about a coordinator's. */
function was(about: Waiting, holds: (state: Leadership) => boolean): boolean {
  const last = about.upToStatement?.match(/[\w.]+-\d+|coordinator/g)?.at(-1) ?? about.partition;
  const names = last === "coordinator" ? [OFFSETS, TRANSACTIONS] : [last];
  return names.some((name) => about.trace.states(name, about).some(holds));
}

/** True if the partition's topic was deleted before the span, and no leader has followed. */
function isDeleted({ trace, partition, from, to }: Waiting): boolean {
  const deletion = trace
    .all("TopicDeletionStarted")
    .findLast(({ topic, at }) => partition.startsWith(`${topic}-`) && at <= from);
  return (
    deletion !== undefined &&
    !trace
      .all("BecameLeader")
      .some((one) => nameOf(one) === partition && one.at > deletion.at && one.at <= to + 1_000_000)
  );
}

function assignments({ trace, client }: Subject) {
  return trace.all("AssignmentChanged").filter(({ group }) => group === client);
}

/** True if a rebalance started between the partition's last assignment and its next one. */
function isRebalancing(about: Waiting): boolean {
  const own = assignments(about).filter(
    (one) => one.change === "assigned" && one.partitions.map(nameOf).includes(about.partition),
  );
  const last = own.findLast(({ at }) => at <= about.from)?.at ?? 0;
  const next = own.find(({ at }) => at > about.from)?.at ?? Infinity;
  const started = about.trace
    .all("RebalanceBegan")
    .some(({ group, at }) => group === about.client && at >= last && at <= next);
  return (
    started ||
    assignments(about).some(
      ({ change, at }) => change !== "assigned" && at >= last && at <= about.to,
    )
  );
}

const OF_OUTAGES: readonly Rule<Waiting>[] = [
  [/^cause unknown: no request/, () => true],
  [
    /(\w+) had exited because the disk/,
    ({ trace, to }, name) =>
      trace.all("NodeExited").some(({ node, at }) => node === name && at <= to),
  ],
  [
    /[Tt]he topic had been deleted/,
    ({ trace, partition, to }) =>
      trace
        .all("TopicDeletionStarted")
        .some(({ topic, at }) => partition.startsWith(topic) && at <= to),
  ],
  [
    /(?:also needed ([^\s,]+), .*)?created again without this partition/,
    (about, partition = about.partition) =>
      isDeleted({ ...about, partition }) &&
      !isDeleted({ ...about, partition: `${topicOf(about.partition)}-0` }),
  ],
  [/linger\.ms=|fetch\.max\.wait\.ms=|^the records exceed/, () => true],
  [
    /position is not in the log|truncated below the position/,
    ({ trace, client }) => trace.all("ConsumerReset").every(({ consumer }) => consumer !== client),
  ],
  [
    /^([\w, ]+?) (?:was|were) (?:down(?! to recover)|paused)/,
    ({ trace, from, to }, nodes) =>
      nodes
        .replace("earlier, ", "")
        .split(", ")
        .every((node) =>
          trace
            .stopped(node)
            .some((span) => span.from <= to && (nodes.startsWith("earlier") || span.to >= from)),
        ),
  ],
  [
    /^([\w, ]+?) (?:was|were) down to recover/,
    ({ trace, from }, nodes) =>
      nodes.split(", ").every((node) => {
        const ends = trace.all("NodeRecovered").filter((end) => end.node === node);
        const starts = trace.all("NodeRecovering").filter((start) => start.node === node);
        return starts.some((start) => !ends.some(({ at }) => at > start.at && at < from));
      }),
  ],
  [
    /waited for the (?:leader|coordinator) b(\d+)/,
    (about, id) => was(about, ({ leader }) => leader === Number(id)),
  ],
  [
    /waited for a (?:leader|coordinator), which had to be/,
    (about) =>
      was(about, ({ leader }) => leader < 0) &&
      (/coordinator|group/.test(about.reason) || !isDeleted(about)),
  ],
  [
    /former (?:leader|coordinator) b(\d+)/,
    (about, id) =>
      was({ ...about, from: 0 }, ({ leader }) => leader === Number(id)) &&
      was(about, ({ leader }) => leader !== Number(id)),
  ],
  [
    /waited for ([b\d, ]+) in the ISR(?: of [\w-]+)?/,
    (about, nodes) => was(about, ({ isr }) => idsOf(nodes).every((id) => isr.includes(id))),
  ],
  [
    /waited for b(\d+) to catch up outside the ISR(?: of [\w-]+)?/,
    (about, id) => was(about, ({ isr }) => !isr.includes(Number(id))),
  ],
  [
    /had (\d+) replicas? (?:of \S+ )?in sync, (\d+) required/,
    (about, size, least) =>
      Number(size) < Number(least) && was(about, ({ isr }) => isr.length === Number(size)),
  ],
  [
    /^the partition had no leader yet/,
    (about) => about.trace.states(about.partition, { from: 0, to: about.from - 1 }).length === 0,
  ],
  [
    /waited for __consumer_offsets to be created/,
    ({ trace, from }) => trace.all("GenerationBegan").every(({ at }) => at >= from),
  ],
  [
    /waited for its first rebalance/,
    (about) => assignments(about).every(({ at }) => at >= about.from),
  ],
  [
    /waited for (\w+) to rejoin$/,
    (about, member) =>
      about.trace.stopped(member).some(({ to }) => to <= about.to) &&
      assignments(about).some(({ consumer, at }) => consumer === member && at >= about.from),
  ],
  [
    /was restoring its state from ([\w.-]+)-(\d+)/,
    ({ trace, from }, changelog, index) => {
      const ends = trace
        .all("TaskBegan")
        .filter(
          ({ restored, partition }) =>
            restored?.changelog === changelog && partition === Number(index),
        );
      // A restoration that never ends shows only in the reset of its consumer.
      const lastEnd = ends.at(-1)?.at ?? 0;
      return (
        lastEnd >= from ||
        trace
          .all("ConsumerReset")
          .some(
            (one) =>
              nameOf(one) === `${changelog}-${index}` &&
              one.consumer !== "final" &&
              one.at > lastEnd,
          )
      );
    },
  ],
  [
    /was in initTransactions/,
    ({ trace, client, from, to }) =>
      !trace
        .all("TransactionCalled")
        .some(({ producer, at }) => producer === client && at > from && at < to),
  ],
  [/waited for a rebalance|was rebalancing/, isRebalancing],
  [
    /left the partition without an owner/,
    (about) =>
      !assignments(about).some(
        ({ at, change, partitions }) =>
          at >= about.to &&
          change === "assigned" &&
          partitions.map(nameOf).includes(about.partition),
      ),
  ],
  [
    /^the CPU was slow at (\w+)$/,
    ({ trace, to }, node) =>
      trace
        .all("FaultStarted")
        .some(
          ({ fault, targets, at }) =>
            actsLike(fault.kind, "slow") && targets.includes(node) && at <= to,
        ),
  ],
  [
    /^the clock of (\w+) was set back/,
    ({ trace, from, to }, node) =>
      trace
        .all("QuorumClockSetBack")
        .some((one) => one.node === node && one.at <= to && one.at + one.by * 1000 >= from),
  ],
  [
    /had not noticed the new partition/,
    (about) =>
      assignments(about).some(({ at }) => at <= about.to) &&
      assignments(about).every(
        ({ at, partitions }) =>
          at >= about.from || !partitions.map(nameOf).includes(about.partition),
      ),
  ],
  [
    /waited for the session of (\w+) to expire/,
    ({ trace, from }, client) =>
      trace
        .all("MemberRemoved")
        .some(
          (one) =>
            one.member.clientId === client && one.reason === "session expired" && one.at >= from,
        ),
  ],
  [
    /waited for the partition's owner (\w+)/,
    ({ trace, from, to }, owner) =>
      trace.stopped(owner).some((span) => span.from <= to && span.to >= from),
  ],
  [
    /waited for (\w+) to rejoin/,
    ({ trace, from }, member) =>
      trace
        .all("GenerationBegan")
        .some(
          ({ at, members }) => at >= from && members.some(({ clientId }) => clientId === member),
        ),
  ],
  [
    /waited for the next heartbeat of (\w+)/,
    ({ trace, from, partition }, client) =>
      trace
        .all("MemberReconciled")
        .some(
          (one) =>
            one.member.clientId === client &&
            one.at >= from &&
            one.assigned.map(nameOf).includes(partition),
        ),
  ],
  [
    /waited for (\w+) to complete the handover/,
    ({ trace, to, partition }, client) =>
      trace
        .all("MemberReconciled")
        .some(
          (one) =>
            one.member.clientId === client &&
            one.at <= to &&
            [...one.assigned, ...one.revoking].map(nameOf).includes(partition),
        ),
  ],
  [
    /(?:restoring its state from ([^\s,]+), and \w+ )?waited for an open transaction of/,
    ({ trace, to, partition: own }, partition = own) =>
      trace
        .all("LogAppended")
        .some((one) => nameOf(one) === partition && one.batch.isTransactional && one.at <= to),
  ],
  [
    /offsets was in flight|offsets that an open transaction/,
    ({ trace, client, to }) =>
      trace.all("OffsetsWithheld").some(({ group, at }) => group === client && at <= to),
  ],
  [
    /b(\d+) had been fenced/,
    ({ trace, to }, id) =>
      trace.all("BrokerFenced").some(({ broker, at }) => broker === Number(id) && at <= to),
  ],
  [
    /(b\d+) had lost its ZooKeeper session/,
    ({ trace }, broker) =>
      trace.stopped(broker).length > 0 ||
      trace.all("BrokerSessionExpired").some(({ node }) => node === broker),
  ],
  [
    /records that (\w+) had sent to \w+ with acks=0/,
    ({ trace, to }, producer) =>
      trace
        .all("RecordAcknowledged")
        .some(({ node, acks, at }) => node === producer && acks === 0 && at <= to),
  ],
  [
    /knew only|waited for a response from|got no working|had not yet recovered/,
    ({ reason }) => !reason.startsWith("cause unknown"),
  ],
  [
    /there is no position/,
    ({ trace, client }) => trace.all("ConsumerReset").every(({ consumer }) => consumer !== client),
  ],
];

function resets({ trace, partition }: OfRecords, member: string, offset: string) {
  return trace
    .all("ConsumerReset")
    .filter(
      (one) => one.consumer === member && nameOf(one) === partition && one.to === Number(offset),
    );
}

function commitsBefore({ trace, client, partition }: OfRecords, time: number): number[] {
  const commits = trace
    .all("OffsetsCommitted")
    .filter(({ group, error, at }) => group === client && error === null && at < time);
  return commits.flatMap(({ offsets }) =>
    offsets.filter((one) => nameOf(one) === partition).map(({ offset }) => offset),
  );
}

function covers(
  about: OfRecords,
  kind: "RecordsPolled" | "RecordsProcessed",
  member: string,
): boolean {
  const { from } = about.episode;
  return about.trace
    .all(kind)
    .some(
      (one) =>
        one.consumer === member &&
        nameOf(one) === about.partition &&
        one.firstOffset <= from &&
        from <= one.lastOffset,
    );
}

/** A start explains skipped records only if it is after them, and repeated ones only if it is not. */
const explains = ({ isSkip, episode }: OfRecords, offset: string): boolean =>
  isSkip === Number(offset) > episode.from;

const OF_RECORDS: readonly Rule<OfRecords>[] = [
  [
    /^(\w+) [^;]*; (\w+) (?:started at|was reset to)/,
    // A start explains a repeat only if the member looked up its offset after the other had the records.
    (about, before, member) => {
      const { trace, partition, episode, isSkip } = about;
      const isOwn = (one: { topic: string; partition: number }): boolean =>
        nameOf(one) === partition;
      const polled = trace
        .all("RecordsPolled")
        .find((one) => one.consumer === before && isOwn(one) && one.lastOffset >= episode.from);
      const starts = [
        ...trace.all("OffsetsServed").filter(({ client }) => client === member),
        ...trace.all("ConsumerReset").filter(({ consumer }) => consumer === member),
      ];
      return (
        isSkip ||
        before === member ||
        starts.some((one) => isOwn(one) && one.at >= (polled?.at ?? 0))
      );
    },
  ],
  [/(\w+) polled them too/, (about, member) => covers(about, "RecordsPolled", member)],
  [
    /^(\w+) (?:had processed|was still processing) them;/,
    (about, member) => covers(about, "RecordsProcessed", member),
  ],
  [
    /the log has them more than once/,
    ({ trace, partition }) => {
      const values = trace
        .all("LogAppended")
        .filter((one) => one.asLeader && nameOf(one) === partition)
        .flatMap(({ batch }) => batch.records.map(({ value }) => value));
      return new Set(values).size < values.length;
    },
  ],
  [
    /(\w+) (?:had polled them but|polled them again)/,
    (about, member) => covers(about, "RecordsPolled", member),
  ],
  [
    /(\w+) was reset to the \w+ offset, (\d+)/,
    (about, member, offset) => resets(about, member, offset).length > 0 && explains(about, offset),
  ],
  [
    /(\w+) was reset to the \w+ offset, (\d+): nothing was committed/,
    (about, member, offset) =>
      resets(about, member, offset).some(({ at }) => commitsBefore(about, at).length === 0),
  ],
  [
    /(\w+) was reset to the \w+ offset, (\d+): offset (\d+) was out of range/,
    (about, member, offset, from) =>
      resets(about, member, offset).some((one) => one.from === Number(from)),
  ],
  [
    /(\w+) was reset to the \w+ offset, (\d+): the coordinator no longer had/,
    (about, member) =>
      about.trace
        .all("OffsetsServed")
        .some((one) => one.client === member && nameOf(one) === about.partition && one.offset < 0),
  ],
  [
    /the committed offset (\d+) (?:had expired|was deleted)/,
    ({ trace, partition }, offset) =>
      trace
        .all("OffsetsRemoved")
        .some((one) => nameOf(one) === partition && one.offset === Number(offset)),
  ],
  [
    /(\w+) started at (?:the committed )?offset (\d+)/,
    (about, member, offset) =>
      explains(about, offset) &&
      about.trace
        .all("OffsetsServed")
        .some(
          (one) =>
            one.client === member &&
            nameOf(one) === about.partition &&
            one.offset === Number(offset),
        ),
  ],
  [
    /after the session of (\w+) had expired/,
    ({ trace }, client) =>
      trace
        .all("MemberRemoved")
        .some(({ member, reason }) => member.clientId === client && reason === "session expired"),
  ],
  [
    /after (\w+) had exceeded max.poll/,
    ({ trace }, member) =>
      trace.all("PollIntervalExceeded").some(({ consumer }) => consumer === member),
  ],
  [
    /(\w+) started at [^;]*after its restart/,
    ({ trace }, member) => trace.stopped(member).length > 0,
  ],
  [
    /the topic was recreated/,
    ({ trace, partition }) =>
      new Set(
        trace
          .all("BecameLeader")
          .filter((one) => nameOf(one) === partition)
          .map(({ topicId }) => topicId),
      ).size > 1,
  ],
  [/no member received these records/, () => true],
];

function problems<About>(rules: readonly Rule<About>[], reason: string, about: About): string[] {
  const matches = rules.flatMap(([statement, isTrue]) => {
    const match = statement.exec(reason);
    return match === null ? [] : { match, isTrue };
  });
  if (matches.length === 0) return [`no rule tests the reason "${reason}"`];
  return matches
    .filter(
      ({ match, isTrue }) =>
        !isTrue(
          { ...about, upToStatement: reason.slice(0, match.index + match[0].length) },
          ...match.slice(1),
        ),
    )
    .map(({ match }) => `"${match[0]}" is false in "${reason}"`);
}

export function falseReasons({ outcome, groups = [] }: TrialResult, trace: Trace): string[] {
  const ofOutages = outcome.outages.flatMap(({ client, partition, spans }) =>
    causesOf({ spans })
      // A cause without a reason is the error that the client got.
      .filter(({ reason }) => reason !== "")
      .flatMap(({ from, to, reason }) =>
        problems(OF_OUTAGES, reason, { trace, client, partition, from, to, reason }).map(
          (problem) => `${client} in ${partition} from ${from} to ${to}: ${problem}`,
        ),
      ),
  );
  const ofGroups = groups.flatMap(({ group: client, repeats, gaps }) =>
    [...repeats, ...gaps].flatMap((episode) => {
      const about = {
        trace,
        client,
        partition: nameOf(episode),
        episode,
        isSkip: gaps.includes(episode),
      };
      return problems(OF_RECORDS, episode.description, about).map(
        (problem) => `${client} at ${about.partition}@${episode.from}: ${problem}`,
      );
    }),
  );
  return [...ofOutages, ...ofGroups];
}
