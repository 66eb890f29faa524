/**
 * The bank transfer workload. Each transfer debits one account and credits another in a single
 * transaction, so a read_committed consumer must always find the same total.
 *
 * Like a typical application, it aborts a transaction that cannot commit. After a fatal error it
 * creates a new producer with the same `transactional.id`.
 */

import {
  type ClusterAddresses,
  KafkaClientError,
  type RecordMetadata,
} from "../model/clients/api.ts";
import type { ProducerConfig } from "../model/clients/config.ts";
import { ClientErrorCode, FatalClientError } from "../model/clients/errors.ts";
import type { TransferEnded } from "../model/clients/observations.ts";
import { observe } from "../model/clients/observe.ts";
import { partitionForKey } from "../model/clients/producer/partitioners.ts";
import { stringSerializer } from "../model/clients/serializers.ts";
import type { ReplacedByVariant } from "../model/variants/registry.ts";
import type { MicroOp } from "../observe/history/history.ts";
import type { Completion, Flow, ProcessContext, ProcessFactory } from "../sim/index.ts";
import { type ClientFactory, MODEL_CLIENTS, type WorkloadProducer } from "./client-factory.ts";
import type { FinalWrites } from "./final-writes.ts";
import { type HistoryRecorder, type Initialization, partitionName } from "./history-recorder.ts";

export interface TransferOptions {
  /** Such as `t1`: client id, and first part of every value. */
  readonly name: string;
  readonly transactionalId: string;
  /** Logical process of the first incarnation. */
  readonly firstProcess: number;
  readonly topic: { readonly name: string; readonly partitions: number };
  readonly accounts: number;
  /** The maximum number of transfers per second. They run sequentially. */
  readonly rate: number;
  /** The percentage of transfers that are aborted on purpose. */
  readonly aborts: number;
  readonly config: Partial<ProducerConfig>;
  /** Defaults to the model's clients. */
  readonly clients?: ClientFactory | undefined;
  readonly addresses: ClusterAddresses;
  readonly replaced: ReplacedByVariant;
  readonly recorder: HistoryRecorder;
  readonly control: { stopped: boolean };
  /** While this returns true, the client goes on although the load has stopped. */
  readonly owesTransfer?: (() => boolean) | undefined;
  readonly words: FinalWrites;
  readonly counter: { next: number };
  /**
   * The transfer in flight. It is tracked outside the process, so that it can be completed after a
   * crash.
   */
  readonly open: { transfer: OpenTransfer | null };
}

export interface OpenTransfer {
  readonly process: number;
  readonly value: readonly MicroOp[];
}

/** One side of a transfer. */
interface Change {
  readonly transfer: string;
  readonly key: string;
  readonly partition: number;
  readonly value: string;
}

const PAUSE_AFTER_ERROR = 100_000;
/** How many times a commit that times out is attempted before the application gives up. */
const COMMIT_ATTEMPTS = 3;

export function transferWorkload(options: TransferOptions): ProcessFactory {
  return (context) => {
    const run = new TransferProcess(context, options);
    context.spawn(options.name, run.main());
    return {};
  };
}

class TransferProcess {
  readonly #context: ProcessContext;
  readonly #options: TransferOptions;
  readonly #process: number;
  #initialization: Initialization | null = null;

  constructor(context: ProcessContext, options: TransferOptions) {
    this.#context = context;
    this.#options = options;
    // The previous incarnation is no longer working on its transaction.
    options.words.transacting.delete(options.transactionalId);
    this.#process = options.firstProcess + context.incarnation - 1;
  }

  *main(): Flow<void> {
    while (this.#goesOn) {
      const producer = this.#create();
      if (yield* this.#initialized(producer)) yield* this.#work(producer);
      producer.close();
    }
  }

  #create(): WorkloadProducer {
    const { name, addresses, replaced, config, transactionalId } = this.#options;
    return (this.#options.clients ?? MODEL_CLIENTS).producer({
      context: this.#context,
      clientId: name,
      addresses,
      config: { ...config, "transactional.id": transactionalId },
      keySerializer: stringSerializer,
      valueSerializer: stringSerializer,
      replaced,
    });
  }

  /** Returns false if initialization failed and a new producer is needed. */
  *#initialized(producer: WorkloadProducer): Flow<boolean> {
    const { name: client, transactionalId, recorder } = this.#options;
    const { kernel } = this.#context;
    if (this.#initialization === null) {
      this.#initialization = { client, transactionalId, from: kernel.now, to: Infinity };
      recorder.initializations.push(this.#initialization);
    }
    this.#initialization.to = Infinity;
    try {
      yield* producer.initTransactions();
      this.#initialization.to = kernel.now;
      this.#initialization = null;
      return true;
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      if (this.#initialization !== null) this.#initialization.to = kernel.now;
      yield* this.#context.sleep(PAUSE_AFTER_ERROR);
      return false;
    }
  }

  /** Runs transfers until the workload stops or the producer becomes unusable. */
  *#work(producer: WorkloadProducer): Flow<void> {
    const { rate, open, words, transactionalId } = this.#options;
    const interval = Math.floor(1_000_000 / rate);
    while (this.#goesOn) {
      const began = this.#context.now();
      words.transacting.add(transactionalId);
      const usable = yield* this.#transfer(producer);
      open.transfer = null;
      words.transacting.delete(transactionalId);
      if (!usable) return;
      const rest = interval - (this.#context.now() - began);
      if (rest > 0) yield* this.#context.sleep(rest);
    }
  }

  #changes(): readonly Change[] {
    const { random } = this.#context;
    const { accounts, topic, counter, name } = this.#options;
    const from = random.below(accounts);
    const to = (from + 1 + random.below(accounts - 1)) % accounts;
    const amount = random.between(1, 100);
    const transfer = `${name}.${counter.next++}`;
    return [[from, `-${amount}`] as const, [to, `+${amount}`] as const].map(([account, change]) => {
      const key = `a${account}`;
      const partition = partitionForKey(key, topic.partitions);
      return { transfer, key, partition, value: `${transfer}/${key}${change}` };
    });
  }

  /** Runs one transaction. Returns false if the producer has to be replaced. */
  *#transfer(producer: WorkloadProducer): Flow<boolean> {
    const { recorder, open, aborts, topic } = this.#options;
    const changes = this.#changes();
    const value = changes.map((change): MicroOp => {
      const key = partitionName(topic.name, change.partition);
      return { f: "send", key, value: change.value, offset: null, recordKey: change.key };
    });
    const process = this.#process;
    recorder.record(process, "invoke", "txn", this.#context.kernel.now, value);
    open.transfer = { process, value };
    const name = { client: this.#options.name, transfer: changes[0]?.transfer ?? "" };
    observe(this.#context, { kind: "TransferBegan", ...name, topic: topic.name });
    const end = (how: TransferEnded["how"], of: readonly MicroOp[], code: string | null = null) => {
      open.transfer = null;
      const error = how === "given up" ? ClientErrorCode.TRANSACTION_ABORTED : code;
      const details = error === null ? {} : { error };
      recorder.record(process, TYPES[how], "txn", this.#context.kernel.now, of, details);
      observe(this.#context, { kind: "TransferEnded", ...name, how, code });
    };
    const gaveUp = this.#context.random.below(100) < aborts;
    let sent: readonly Completion<RecordMetadata>[] = [];
    try {
      producer.beginTransaction();
      sent = changes.map(({ key, partition, value: text }) =>
        producer.send({ topic: topic.name, partition, key, value: text }),
      );
      if (gaveUp) {
        yield* producer.flush();
        yield* producer.abortTransaction();
        end("given up", value);
        return true;
      }
      yield* this.#commit(producer);
      end("committed", withOffsets(value, sent));
      return true;
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      if (error instanceof UnknownOutcome) {
        end("unknown", value, error.code);
        return false;
      }
      // Only this producer could have committed it. If it asked to and the response was lost, the
      // transactional ID may have expired before the retry. Any other failure is definite.
      const hasAsked = !gaveUp && sent.length > 0 && sent.every((one) => one.value !== undefined);
      const isUnknown = hasAsked && error.code === "INVALID_PRODUCER_ID_MAPPING";
      end(isUnknown ? "unknown" : "failed", value, error.code);
      return yield* this.#aborted(producer);
    }
  }

  /** Commits with retries. Throws UnknownOutcome if the result is indeterminate. */
  *#commit(producer: WorkloadProducer): Flow<void> {
    for (let attempt = 1; ; attempt++) {
      const asked = this.#context.now();
      try {
        yield* producer.commitTransaction();
        return;
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        if (error instanceof FatalClientError) throw new UnknownOutcome(error.code);
        // An immediate rejection means that a record timed out, so no commit request was sent
        // [TXN-60].
        if (attempt > 1 && this.#context.now() === asked) throw error;
        const isOpen = isUnanswered(error);
        if (isOpen && (attempt < COMMIT_ATTEMPTS || this.#insists)) continue;
        // An earlier attempt may have reached the coordinator before this producer was fenced.
        if (isOpen || FATAL.includes(error.code)) throw new UnknownOutcome(error.code);
        throw error;
      }
    }
  }

  *#aborted(producer: WorkloadProducer): Flow<boolean> {
    for (;;) {
      try {
        yield* producer.abortTransaction();
        return true;
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        yield* this.#context.sleep(PAUSE_AFTER_ERROR);
        if (!isUnanswered(error) || !this.#insists) return false;
      }
    }
  }

  get #goesOn(): boolean {
    const { control, owesTransfer } = this.#options;
    return !control.stopped || owesTransfer?.() === true;
  }

  /** After healing, keep retrying with the same producer. Replacing it would hide that it is stuck. */
  get #insists(): boolean {
    return this.#options.control.stopped;
  }
}

function isUnanswered({ code, definite }: KafkaClientError): boolean {
  return code === ClientErrorCode.TIMEOUT && !definite;
}

/** Maps each outcome to its type in the history. */
const TYPES = { committed: "ok", "given up": "fail", failed: "fail", unknown: "info" } as const;

/** Errors after which a producer cannot be used again. */
const FATAL: readonly string[] = ["PRODUCER_FENCED", "INVALID_TXN_STATE", "UNKNOWN_SERVER_ERROR"];

class UnknownOutcome extends KafkaClientError {
  constructor(code: string) {
    super(code, `the outcome of the commit is unknown: ${code}`, false);
  }
}

function withOffsets(
  value: readonly MicroOp[],
  sent: readonly Completion<RecordMetadata>[],
): readonly MicroOp[] {
  return value.map((op, i) => {
    const offset = sent[i]?.value?.offset ?? -1;
    return op.f === "send" && offset >= 0 ? { ...op, offset } : op;
  });
}
