/**
 * Follows the transactions of one application instance, to decide how their sends end.
 *
 * An application chooses how long a transaction stays open, up to its `transaction.timeout.ms`. It is not
 * told when the coordinator aborts the transaction after that [TXN-30], so this watches the coordinator.
 */
import { onTransactionChanged } from "../../../src/checks/invariants/groups/coordinator-terms.ts";
import type { HeldTransaction } from "../../../src/cluster/liveness.ts";
import type { TransactionChanged } from "../../../src/model/kafka/coordinator/transaction/observations.ts";
import type { Op } from "../../../src/observe/history/history.ts";
import type { ApiName, RequestBody } from "../../../src/protocol/apis.ts";
import { brokerConfigs } from "../../../src/scenario/facts.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { formatDuration, MILLISECOND, type Micros, type World } from "../../../src/sim/index.ts";
import { plural } from "../../../src/util/numbers.ts";

/** `unknown` means that the application never learned the result. */
export type TransactionResult = "committed" | "aborted" | "unknown" | "crashed";
export type TransactionTimes = Pick<Op, "writtenAt" | "endRequestedAt">;
type Complete = (result: TransactionResult, times: TransactionTimes) => void;
type Producer = Pick<TransactionChanged, "producerId" | "producerEpoch">;

interface Transaction extends HeldTransaction, Producer {
  readonly sends: { readonly writtenAt: Micros; readonly complete: Complete }[];
  /** Null until the application asks to commit or abort. */
  endRequestedAt: Micros | null;
}

interface Parts {
  readonly instance: string;
  readonly world: Pick<World, "now" | "observers">;
  /** The trial's transactions that no application has asked to end. */
  readonly held: Set<HeldTransaction>;
  readonly scenario: Scenario;
  readonly note: (text: string) => void;
}

function isSameProducer(one: Producer, other: Producer): boolean {
  return one.producerId === other.producerId && one.producerEpoch === other.producerEpoch;
}

export class ApplicationTransactions {
  readonly #parts: Parts;
  /** How often a coordinator looks for transactions that have timed out. */
  readonly #searchInterval: Micros;
  /** These maps are by transactional ID. */
  readonly #open = new Map<string, Transaction>();
  readonly #timeouts = new Map<string, Micros>();
  readonly #startedAt = new Map<string, Micros>();
  readonly #lastAborts = new Map<string, Producer>();
  readonly #endRequests = new Map<string, number>();
  #hasNoted = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    const intervals = brokerConfigs(parts.scenario).map(
      (config) => config["transaction.abort.timed.out.transaction.cleanup.interval.ms"],
    );
    this.#searchInterval = Math.max(...intervals) * MILLISECOND;
    onTransactionChanged(parts.world.observers, (change, at) => {
      const { transactionalId: id, from, to } = change;
      if (!this.#timeouts.has(id)) return;
      if (to === "Ongoing" && from !== "Ongoing") this.#startedAt.set(id, at);
      if (to !== "CompleteAbort") return;
      this.#lastAborts.set(id, change);
      this.#endIfAborted(id);
    });
  }

  /** True if a producer has been initialized with this transactional ID. */
  uses(id: string): boolean {
    return this.#timeouts.has(id);
  }

  /** The time within which a healthy coordinator aborts any transaction that is left open. */
  get abortedWithin(): Micros {
    const longest = [...this.#timeouts.values()].reduce((a, b) => Math.max(a, b), 0);
    return longest + this.#searchInterval;
  }

  /** How often the producers with this transactional ID have asked to commit or abort. */
  endRequests(id: string): number {
    return this.#endRequests.get(id) ?? 0;
  }

  requested(api: ApiName, request: RequestBody[ApiName]): void {
    if (api === "InitProducerId") {
      const { transactionalId: id, transactionTimeoutMs } = request as RequestBody[typeof api];
      if (id !== null) this.#timeouts.set(id, transactionTimeoutMs * MILLISECOND);
    } else if (api === "EndTxn") {
      const ending = request as RequestBody[typeof api];
      const { transactionalId: id } = ending;
      const transaction = this.#open.get(id);
      // The request of a fenced producer does not concern the transaction of its successor.
      if (transaction !== undefined && !isSameProducer(transaction, ending)) return;
      this.#endRequests.set(id, this.endRequests(id) + 1);
      if (transaction === undefined) return;
      transaction.endRequestedAt ??= this.#parts.world.now;
      this.#parts.held.delete(transaction);
    }
  }

  /** Adds a send that the leader has acknowledged. `complete` is called when its transaction ends. */
  written(id: string, { producerId, producerEpoch }: Producer, complete: Complete): void {
    const { world, held } = this.#parts;
    const known = this.#open.get(id);
    const isSame = known !== undefined && isSameProducer(known, { producerId, producerEpoch });
    // A producer with a new epoch has left its earlier transaction behind.
    if (!isSame) this.end(id, "unknown");
    let transaction = this.#open.get(id);
    if (transaction === undefined) {
      const abortDueAt = world.now + (this.#timeouts.get(id) ?? 0) + this.#searchInterval;
      transaction = { id, producerId, producerEpoch, abortDueAt, sends: [], endRequestedAt: null };
      this.#open.set(id, transaction);
      held.add(transaction);
    }
    transaction.sends.push({ writtenAt: world.now, complete });
    // A response can arrive after the abort, for example if the application was paused.
    this.#endIfAborted(id);
  }

  /** Call this when the coordinator has accepted a request to commit or abort. */
  ended(request: RequestBody["EndTxn"]): void {
    const { transactionalId: id, committed } = request;
    const transaction = this.#open.get(id);
    if (transaction === undefined) return;
    if (isSameProducer(transaction, request)) this.end(id, committed ? "committed" : "aborted");
    else if (request.producerEpoch > transaction.producerEpoch) this.end(id, "unknown");
  }

  end(id: string, result: TransactionResult): void {
    const transaction = this.#open.get(id);
    if (transaction === undefined) return;
    this.#open.delete(id);
    this.#parts.held.delete(transaction);
    const { sends, endRequestedAt } = transaction;
    for (const { writtenAt, complete } of sends) {
      complete(result, endRequestedAt === null ? { writtenAt } : { writtenAt, endRequestedAt });
    }
  }

  /** Ends all transactions after the process has ended. */
  abandon(): void {
    for (const id of [...this.#open.keys()]) this.end(id, "crashed");
  }

  /** A coordinator that aborts a transaction on its own raises the producer's epoch. */
  #endIfAborted(id: string): void {
    const [transaction, abort] = [this.#open.get(id), this.#lastAborts.get(id)];
    if (transaction === undefined || abort?.producerId !== transaction.producerId) return;
    if (abort.producerEpoch <= transaction.producerEpoch) return;
    const isHeld = transaction.endRequestedAt === null;
    if (isHeld) this.#noteTimeout(transaction);
    // After a request to commit, this may be the abort of a later transaction.
    this.end(id, isHeld ? "aborted" : "unknown");
  }

  #noteTimeout({ id, sends }: Transaction): void {
    const { instance, world, note } = this.#parts;
    const timeout = this.#timeouts.get(id) ?? 0;
    if (this.#hasNoted || world.now - (this.#startedAt.get(id) ?? world.now) < timeout) return;
    this.#hasNoted = true;
    note(
      `${instance} did not end its transaction within transaction.timeout.ms ` +
        `(${formatDuration(timeout)}), so Kafka aborted it, with ${plural(sends.length, "record")}`,
    );
  }
}
