/** A script's transactional producer. It sends a request only when the script says so. */
import type { RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import type {
  DescribedTransaction,
  OfTransaction,
} from "../../../protocol/messages/transactions.ts";
import { raisesEpochs } from "../../../protocol/transaction-version.ts";
import type { Flow } from "../../../sim/index.ts";
import { committed, type Group, type Member } from "./group.ts";
import { errorOf, PATIENCE_MS, type Result, type Script, select } from "./script.ts";
import type { Produced, Topic } from "./topic.ts";

export class TransactionalProducer {
  readonly script: Script;
  readonly topic: Topic;
  readonly transactionVersion: number;
  coordinator = -1;
  identity: OfTransaction;
  sequence = 0;

  constructor(topic: Topic, name: string, transactionVersion: number) {
    this.script = topic.script;
    this.topic = topic;
    this.transactionVersion = transactionVersion;
    this.identity = { transactionalId: `${topic.name}.${name}`, producerId: -1, producerEpoch: -1 };
  }

  /** Starts a new session, which fences the one before it. */
  *start(): Flow<void> {
    const { script, topic, identity } = this;
    this.coordinator = yield* script.findCoordinator(topic.leader, identity.transactionalId, 1);
    const last = script.retry(
      () => this.init({ producerId: -1, producerEpoch: -1 }),
      "NOT_COORDINATOR",
      "COORDINATOR_LOAD_IN_PROGRESS",
      "CONCURRENT_TRANSACTIONS",
    );
    this.adopt(yield* script.succeeds("a valid InitProducerId request", last));
  }

  adopt({ producerId, producerEpoch }: Omit<OfTransaction, "transactionalId">): void {
    this.identity = { ...this.identity, producerId, producerEpoch };
    this.sequence = 0;
  }

  init(fields: Partial<RequestBody["InitProducerId"]> = {}): Flow<ResponseBody["InitProducerId"]> {
    return this.script.send(this.coordinator, "InitProducerId", {
      ...this.identity,
      transactionTimeoutMs: PATIENCE_MS,
      ...fields,
    });
  }

  /** Returns the errors in the order of the partitions, separated by commas. */
  add(partitions: readonly number[], fields: Partial<OfTransaction> = {}): Flow<string> {
    const topics = [{ name: this.topic.name, partitions }];
    const transactions = [
      { ...this.identity, ...fields, topics, verifyOnly: false, transactionVersion: 0 },
    ];
    return select(
      this.script.send(this.coordinator, "AddPartitionsToTxn", { transactions }),
      ({ resultsByTransaction: [own] }) =>
        (own?.topicResults[0]?.resultsByPartition ?? [])
          .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
          .map((one) => errorOf({ errorCode: one.partitionErrorCode }))
          .join(),
    );
  }

  write(
    key: string,
    identity = this.identity,
    baseSequence = this.sequence,
  ): Flow<Produced | undefined> {
    const { topic, transactionVersion } = this;
    const { transactionalId, ...producer } = identity;
    const batch = topic.batch(key, { ...producer, baseSequence, isTransactional: true });
    return topic.write(batch, { transactionalId, transactionVersion });
  }

  /** Adds one record to the transaction, and returns its offset. */
  *append(key: string): Flow<number> {
    if (!raisesEpochs(this.transactionVersion))
      yield* this.script.returns("a valid AddPartitionsToTxn request", this.add([0]), "NONE");
    const { baseOffset } = yield* this.script.succeeds(
      "a valid transactional write",
      this.write(key),
    );
    this.sequence++;
    return baseOffset;
  }

  *commitOffset(
    { id: groupId, coordinator }: Group,
    { memberId, groupInstanceId, generationId }: Member,
    offset: number,
  ): Flow<Result | undefined> {
    const { script, identity, transactionVersion } = this;
    if (!raisesEpochs(transactionVersion)) {
      const added = script.send(this.coordinator, "AddOffsetsToTxn", { ...identity, groupId });
      yield* script.succeeds("a valid AddOffsetsToTxn request", added);
    }
    const { topics } = yield* script.send(coordinator, "TxnOffsetCommit", {
      ...{ ...identity, transactionVersion, groupId, memberId, groupInstanceId, generationId },
      topics: [{ name: this.topic.name, partitions: [committed(offset)] }],
    });
    return topics[0]?.partitions[0];
  }

  end(commits: boolean, fields: Partial<OfTransaction> = {}): Flow<ResponseBody["EndTxn"]> {
    const { identity, transactionVersion } = this;
    return this.script.send(this.coordinator, "EndTxn", {
      ...identity,
      ...fields,
      committed: commits,
      transactionVersion,
    });
  }

  /** Ends the transaction, and waits until its markers are written. */
  *finish(commits: boolean): Flow<void> {
    const next = yield* this.script.succeeds("a valid EndTxn request", this.end(commits));
    if (raisesEpochs(this.transactionVersion)) {
      this.script.expect(
        "the epoch after EndTxn",
        next.producerEpoch,
        this.identity.producerEpoch + 1,
      );
      this.adopt(next);
    }
    yield* this.reaches(commits ? "CompleteCommit" : "CompleteAbort");
  }

  reaches(state: string): Flow<void> {
    const read = (): Flow<unknown> => select(this.describe(), (one) => one?.transactionState);
    return this.script.eventually("describing an ended transaction", read, state);
  }

  describe(): Flow<DescribedTransaction | undefined> {
    const body = { transactionalIds: [this.identity.transactionalId] };
    return select(
      this.script.send(this.coordinator, "DescribeTransactions", body),
      (one) => one.transactionStates[0],
    );
  }

  isListed(filters: Partial<RequestBody["ListTransactions"]>): Flow<boolean> {
    const body = { stateFilters: [], producerIdFilters: [], durationFilter: -1, ...filters };
    const listed = this.script.retry(
      () => this.script.send(this.coordinator, "ListTransactions", body),
      "COORDINATOR_LOAD_IN_PROGRESS",
    );
    return select(listed, ({ transactionStates }) =>
      transactionStates.some((one) => one.producerId === this.identity.producerId),
    );
  }
}
