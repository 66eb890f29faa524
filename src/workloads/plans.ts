/**
 * Starts the moves that have the same time as one plan, as `kafka-reassign-partitions --execute --additional`
 * does: it sets the throttle once, and then sends one request.
 *
 * That tool starts no move if anything is wrong with its plan. Here, every move that can start does.
 */
import { type Admin, KafkaClientError } from "../model/clients/api.ts";
import type { Move } from "../observe/operations.ts";
import { Completion, type Flow, type Micros, type ProcessContext } from "../sim/index.ts";
import { groupBy } from "../util/group-by.ts";
import { type Throttling, throttleMoves } from "./throttles.ts";

interface Timed {
  readonly kind: string;
  readonly at: Micros;
}

type TimedMove = Move & Timed;

/** Work that several moves share. It returns the name of an error for each key that has one. */
type Shared<Key> = () => Flow<ReadonlyMap<Key, string>>;

export interface PlanOptions {
  /** A topic's partition count, or 0 if it does not exist or is marked for deletion. */
  readonly livePartitions: (topic: string) => number;
}

export class Plans {
  readonly #context: ProcessContext;
  readonly #admin: Admin;
  readonly #options: PlanOptions;
  readonly #due: ReadonlyMap<Micros, readonly Timed[]>;
  readonly #requests = new Map<Move, Shared<Move>>();

  /** `pending` has the operations that this incarnation of the operator is to run, in order. */
  constructor(
    context: ProcessContext,
    admin: Admin,
    pending: readonly Timed[],
    options: PlanOptions,
  ) {
    this.#context = context;
    this.#admin = admin;
    this.#options = options;
    this.#due = groupBy(pending, ({ at }) => at);
  }

  /** Returns null once the controller has accepted the move, or else the name of an error. */
  *start(move: TimedMove): Flow<string | null> {
    if (!this.#requests.has(move)) this.#prepare(this.#due.get(move.at) ?? []);
    return (yield* (this.#requests.get(move) as Shared<Move>)()).get(move) ?? null;
  }

  #prepare(due: readonly Timed[]): void {
    const { livePartitions } = this.#options;
    // Describing a missing topic takes until the timeout, which must not hold up the other topics.
    const partOf = ({ of }: Move): string | null =>
      livePartitions(of.topic) > 0 ? null : of.topic;
    const throttles = new Map<string | null, Shared<string>>();
    for (const [part, moves] of groupBy(due.filter(isMove), partOf)) {
      const bytesPerSecond = throttleOfPlan(moves);
      if (bytesPerSecond !== undefined)
        throttles.set(part, this.#throttle({ moves, bytesPerSecond }));
    }
    for (const run of runsOf(due)) {
      for (const [part, moves] of groupBy(run, partOf)) this.#request(moves, throttles.get(part));
    }
  }

  #throttle(throttling: Throttling): Shared<string> {
    const topics = throttling.moves.map(({ of }) => of.topic);
    return shared(topics, () => throttleMoves(this.#context, this.#admin, throttling));
  }

  #request(moves: readonly Move[], throttle: Shared<string> | undefined): void {
    const request = shared(moves, () => this.#send(moves, throttle));
    for (const move of moves) this.#requests.set(move, request);
  }

  *#send(moves: readonly Move[], throttle: Shared<string> | undefined): Flow<Map<Move, string>> {
    const unthrottled = throttle === undefined ? undefined : yield* throttle();
    const errors = new Map<Move, string>();
    for (const move of moves) {
      const error = move.throttle === undefined ? undefined : unthrottled?.get(move.of.topic);
      if (error !== undefined) errors.set(move, error);
    }
    const ready = moves.filter((move) => !errors.has(move));
    if (ready.length === 0) return errors;
    return new Map([...errors, ...(yield* this.#admin.alterPartitionReassignments(ready))]);
  }
}

export function isMove<Operation extends { readonly kind: string }>(
  operation: Operation,
): operation is Operation & Move {
  return operation.kind === "reassign";
}

/** A plan has one throttle, so the last one counts. */
export function throttleOfPlan(moves: readonly Move[]): number | undefined {
  return moves.findLast(({ throttle }) => throttle !== undefined)?.throttle;
}

/** A request cannot have a partition twice, and its moves must not overtake another kind of operation. */
function runsOf(due: readonly Timed[]): Move[][] {
  const runs: Map<string, Move>[] = [];
  let run: Map<string, Move> | null = null;
  for (const operation of due) {
    if (!isMove(operation)) {
      run = null;
      continue;
    }
    const name = `${operation.of.topic}-${operation.of.partition}`;
    if (run === null || run.has(name)) runs.push((run = new Map()));
    run.set(name, operation);
  }
  return runs.map((moves) => [...moves.values()]);
}

/** The first caller does the work, and the others wait for it. If it fails as a whole, all `keys` fail. */
function shared<Key>(keys: readonly Key[], work: Shared<Key>): Shared<Key> {
  let done: Completion<ReadonlyMap<Key, string>> | null = null;
  return function* () {
    if (done !== null) return yield* done.wait();
    done = new Completion();
    let errors: ReadonlyMap<Key, string>;
    try {
      errors = yield* work();
    } catch (failure) {
      if (!(failure instanceof KafkaClientError)) throw failure;
      errors = new Map(keys.map((key) => [key, failure.code]));
    }
    done.resolve(errors);
    return errors;
  };
}
