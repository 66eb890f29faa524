/**
 * Scripts for transactions, in each protocol version that the cluster has (KIP-98, KIP-360, KIP-447,
 * KIP-890).
 */

import { verifiesTransactions } from "../../../model/kafka/config.ts";
import type { RequestBody } from "../../../protocol/apis.ts";
import { raisesEpochs } from "../../../protocol/transaction-version.ts";
import type { Flow } from "../../../sim/index.ts";
import { supports } from "../../older-releases.ts";
import type { ErrorName } from "../prober.ts";
import { Group, NONMEMBER } from "./group.ts";
import { PATIENCE_MS } from "./script.ts";
import { keysOf, type Topic } from "./topic.ts";
import { TransactionalProducer } from "./transactional-producer.ts";

const OTHER_PRODUCER = 999_999_999;

export function* transactions(topic: Topic): Flow<void> {
  for (const version of raisesEpochs(topic.script.config["transaction.version"]) ? [0, 2] : [0]) {
    const producer = new TransactionalProducer(topic, `v${version}`, version);
    yield* producer.start();
    yield* bumpEpoch(producer);
    yield* withoutTransaction(producer);
    for (const commits of [true, false]) yield* wholeTransaction(producer, commits);
    yield* offsets(producer, yield* Group.find(topic, `v${version}`));
    yield* fencing(producer);
    yield* timeout(producer);
  }
}

function* bumpEpoch(producer: TransactionalProducer): Flow<void> {
  const { script, identity } = producer;
  const tooLong = script.config["transaction.max.timeout.ms"] + 1;
  const cases: [string, Partial<RequestBody["InitProducerId"]>, ErrorName][] = [
    ["an empty ID", { transactionalId: "" }, "INVALID_REQUEST"],
    ["a producer ID but no epoch", { producerEpoch: -1 }, "INVALID_REQUEST"],
    ["an epoch but no producer ID", { producerId: -1 }, "INVALID_REQUEST"],
    ["no timeout", { transactionTimeoutMs: 0 }, "INVALID_TRANSACTION_TIMEOUT"],
    ["too long a timeout", { transactionTimeoutMs: tooLong }, "INVALID_TRANSACTION_TIMEOUT"],
    ["another producer ID", { producerId: OTHER_PRODUCER }, "PRODUCER_FENCED"],
    ["a future epoch", { producerEpoch: 9 }, "PRODUCER_FENCED"],
  ];
  for (const [what, fields, error] of cases)
    yield* script.fails(`InitProducerId with ${what}`, producer.init(fields), error);
  for (const request of ["an epoch bump", "a retried epoch bump"]) {
    const next = yield* script.succeeds(request, producer.init(identity));
    script.expect(request, [next.producerId, next.producerEpoch], [identity.producerId, 1]);
    producer.adopt(next);
  }
}

function* withoutTransaction(producer: TransactionalProducer): Flow<void> {
  const { script } = producer;
  yield* expectFenced(producer);
  yield* script.returns(
    "adding an unknown partition",
    producer.add([0, 9]),
    "OPERATION_NOT_ATTEMPTED,UNKNOWN_TOPIC_OR_PARTITION",
  );
  yield* script.fails("a commit without a transaction", producer.end(true), "INVALID_TXN_STATE");
  if (raisesEpochs(producer.transactionVersion)) return yield* producer.finish(false);
  yield* script.fails("an abort without a transaction", producer.end(false), "INVALID_TXN_STATE");
  if (verifiesTransactions(script.config))
    yield* script.fails(
      "a write outside its transaction",
      producer.write("stray"),
      supports(script.release, "TRANSACTION_ABORTABLE")
        ? "TRANSACTION_ABORTABLE"
        : "INVALID_TXN_STATE",
    );
}

function* expectFenced(producer: TransactionalProducer): Flow<void> {
  const { script, identity } = producer;
  for (const [what, fields, error] of [
    ["an empty ID", { transactionalId: "" }, "INVALID_REQUEST"],
    ["another producer ID", { producerId: OTHER_PRODUCER }, "INVALID_PRODUCER_ID_MAPPING"],
    ["an old epoch", { producerEpoch: identity.producerEpoch - 1 }, "PRODUCER_FENCED"],
    ["a future epoch", { producerEpoch: identity.producerEpoch + 1 }, "PRODUCER_FENCED"],
  ] as const) {
    yield* script.returns(`AddPartitionsToTxn with ${what}`, producer.add([1], fields), error);
    yield* script.fails(`EndTxn with ${what}`, producer.end(true, fields), error);
  }
}

/** Returns the last stable offset, the first record, and the first offsets of aborted transactions. */
function* readCommitted(topic: Topic, fetchOffset: number): Flow<unknown> {
  const read = yield* topic.script.succeeds(
    "a read_committed Fetch",
    topic.read({ fetchOffset }, { isolationLevel: 1 }),
  );
  const aborted = (read.abortedTransactions ?? []).map(({ firstOffset }) => firstOffset);
  return [read.lastStableOffset, keysOf(read.records).slice(0, 1), aborted];
}

function* wholeTransaction(producer: TransactionalProducer, commits: boolean): Flow<void> {
  const { script, topic, identity } = producer;
  const first = yield* producer.append("a");
  yield* topic.append(topic.batch("plain"));
  yield* producer.append("b");
  yield* expectFenced(producer);
  yield* script.fails(
    "a transactional write with a gap",
    producer.write("gap", identity, producer.sequence + 1),
    "OUT_OF_ORDER_SEQUENCE_NUMBER",
  );
  const outside = topic.batch("outside", { ...identity, baseSequence: producer.sequence });
  yield* script.fails(
    "a plain write during a transaction",
    topic.write(outside),
    "INVALID_TXN_STATE",
  );
  yield* script.returns("reading an open transaction", readCommitted(topic, first), [
    first,
    [],
    [],
  ]);
  if (commits) yield* describeOpen(producer);
  yield* producer.finish(commits);
  const visible = [first + 4, [`${first}:a`], commits ? [] : [first]];
  yield* script.returns("reading an ended transaction", readCommitted(topic, first), visible);
  yield* script.succeeds("a retried EndTxn", producer.end(commits, identity));
  yield* script.fails(
    "EndTxn with the opposite result",
    producer.end(!commits, identity),
    "INVALID_TXN_STATE",
  );
  if (!raisesEpochs(producer.transactionVersion)) return;
  yield* script.fails(
    "a write after its transaction",
    producer.write("late", identity, 2),
    "INVALID_PRODUCER_EPOCH",
  );
  yield* script.fails("a commit between transactions", producer.end(true), "INVALID_TXN_STATE");
}

function* describeOpen(producer: TransactionalProducer): Flow<void> {
  const { script, identity } = producer;
  const own = yield* script.succeeds("DescribeTransactions", producer.describe());
  script.expect(
    "describing an open transaction",
    [
      own.transactionState,
      own.producerEpoch,
      own.transactionTimeoutMs,
      own.topics.map((one) => one.partitions),
    ],
    ["Ongoing", identity.producerEpoch, PATIENCE_MS, [[0]]],
  );
  for (const [filters, isListed] of [
    [
      { stateFilters: ["Ongoing"], producerIdFilters: [identity.producerId], durationFilter: 0 },
      true,
    ],
    [{ stateFilters: ["Empty"] }, false],
    [{ producerIdFilters: [OTHER_PRODUCER] }, false],
    // An older request has no field for this filter.
    [{ durationFilter: PATIENCE_MS }, !supports(script.release, "duration-filter")],
  ] as const) {
    yield* script.returns(
      `listing an open transaction with ${JSON.stringify(filters)}`,
      producer.isListed(filters),
      isListed,
    );
  }
}

function* offsets(producer: TransactionalProducer, group: Group): Flow<void> {
  const { script } = producer;
  const member = yield* group.enter({ ...NONMEMBER, groupInstanceId: "i" });
  yield* group.assign(member);
  for (const [who, fields, error] of [
    ["in another generation", { generationId: 9 }, "ILLEGAL_GENERATION"],
    ["from a replaced member", { memberId: "stranger" }, "FENCED_INSTANCE_ID"],
    [
      "from an unknown member",
      { memberId: "stranger", groupInstanceId: null },
      "UNKNOWN_MEMBER_ID",
    ],
  ] as const) {
    yield* script.fails(
      `TxnOffsetCommit ${who}`,
      producer.commitOffset(group, { ...member, ...fields }, 9),
      error,
    );
  }
  // Producers before 2.5 do not name their member.
  for (const [sender, offset, commits] of [
    [member, 1, true],
    [NONMEMBER, 2, false],
  ] as const) {
    yield* script.succeeds(
      "a valid TxnOffsetCommit request",
      producer.commitOffset(group, sender, offset),
    );
    yield* script.returns(
      "a stable OffsetFetch in a transaction",
      group.offset(),
      "UNSTABLE_OFFSET_COMMIT",
    );
    yield* script.returns(
      "OffsetFetch in a transaction",
      group.offset({ requireStable: false }),
      commits ? -1 : 1,
    );
    yield* producer.finish(commits);
    yield* script.eventually("OffsetFetch after a transaction", () => group.offset(), 1);
  }
  yield* script.succeeds("the last LeaveGroup", group.leave(member));
}

function* fencing(producer: TransactionalProducer): Flow<void> {
  const { script, topic } = producer;
  const first = yield* producer.append("zombie");
  const { identity: zombie, sequence } = producer;
  yield* producer.start();
  yield* script.returns("reading a fenced transaction", readCommitted(topic, first), [
    first + 2,
    [`${first}:zombie`],
    [first],
  ]);
  yield* script.fails(
    "a fenced producer's write",
    producer.write("late", zombie, sequence),
    "INVALID_PRODUCER_EPOCH",
  );
  yield* script.fails("a fenced producer's commit", producer.end(true, zombie), "PRODUCER_FENCED");
  yield* script.fails("a fenced producer's epoch bump", producer.init(zombie), "PRODUCER_FENCED");
}

function* timeout(producer: TransactionalProducer): Flow<void> {
  const { script, topic } = producer;
  producer.adopt(
    yield* script.succeeds("shortening the timeout", producer.init({ transactionTimeoutMs: 600 })),
  );
  const first = yield* producer.append("slow");
  yield* producer.reaches("CompleteAbort");
  yield* script.returns("reading a transaction that timed out", readCommitted(topic, first), [
    first + 2,
    [`${first}:slow`],
    [first],
  ]);
  yield* script.fails("a write after a timeout", producer.write("late"), "INVALID_PRODUCER_EPOCH");
  yield* script.fails(
    "a commit after a timeout",
    producer.end(true),
    "PRODUCER_FENCED",
    "INVALID_TXN_STATE",
  );
}
