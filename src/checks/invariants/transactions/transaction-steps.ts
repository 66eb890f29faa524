/**
 * TransactionSteps: the state transitions of each transactional id in `__transaction_state`. A new
 * coordinator continues from its predecessor's last replicated state, or from one more transition
 * whose response was lost. That transition may exist only in its own log and be missing for the
 * next coordinator [TXN-32].
 */
import type { TransactionChanged } from "../../../model/kafka/coordinator/transaction/observations.ts";
import type { Micros } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import { onTransactionChanged, onTransactionsLoaded } from "../groups/coordinator-terms.ts";
import { TRANSACTIONS_TOPIC } from "../internal-topics.ts";
import type { CheckContext, Invariants } from "../invariant.ts";

type State = TransactionChanged["to"];
type Known = Pick<TransactionChanged, "producerId" | "producerEpoch"> & { readonly state: State };

const SETTLED: readonly State[] = ["Empty", "CompleteCommit", "CompleteAbort"];
/** The valid predecessors of each state [TXN-3]. */
const BEFORE: { readonly [S in State]: readonly State[] } = {
  Empty: SETTLED,
  Ongoing: ["Ongoing", ...SETTLED],
  PrepareCommit: ["Ongoing"],
  PrepareAbort: ["Ongoing", ...SETTLED],
  CompleteCommit: ["PrepareCommit"],
  CompleteAbort: ["PrepareAbort"],
  Dead: SETTLED,
  PrepareEpochFence: [],
};

export const TRANSACTION_STEPS = {
  guarantees: {
    TransactionSteps: {
      description:
        "A transactional id makes only valid state transitions, and its epoch never decreases.",
      source: "[TXN-3], TLA+ ValidPrevTxnStates",
      promisedWhen: "the log of __transaction_state keeps what was replicated",
      clauses: ["C-55"],
    },
  },
  watch: watchTransactionSteps,
} satisfies Invariants;

function stateAfter({ to: state, producerId, producerEpoch }: TransactionChanged): Known {
  return { state, producerId, producerEpoch };
}

function fallsFrom(next: Known, { producerId, producerEpoch }: Known): boolean {
  return producerId === next.producerId && next.producerEpoch < producerEpoch;
}

function follows(next: Known, earlier: Known): boolean {
  return !fallsFrom(next, earlier) && BEFORE[next.state].includes(earlier.state);
}

/** A coordinator that missed a term continues from its own state, not from that term's load. */
function resumeOwnState(known: Map<string, readonly Known[]>, o: TransactionChanged): void {
  const own = known.get(o.transactionalId)?.find(({ state }) => state === o.from);
  if (own !== undefined) known.set(o.transactionalId, [own]);
}

/** A deposed coordinator's transition was replicated too, so a later coordinator may continue from it. */
function noteDeposed(known: Map<string, readonly Known[]>, o: TransactionChanged): void {
  const [earlier = [], next] = [known.get(o.transactionalId), stateAfter(o)];
  if (earlier.some((one) => follows(next, one))) known.set(o.transactionalId, [next, ...earlier]);
}

function watchTransactionSteps({ observers, kafka, check: checkOf }: CheckContext): void {
  const check = checkOf("TransactionSteps");
  /** For each id, the last replicated state and the states that coordinators have loaded since. */
  const known = new Map<string, readonly Known[]>();

  /** By partition: the load of a coordinator that does not count as a leader yet. */
  const early = new Map<number, { broker: number; judge(at: Micros): void }>();

  const evaluate = (id: string, home: number, next: Known, loaded: boolean, at: Micros) => {
    const earlier = known.get(id) ?? [];
    known.set(id, loaded ? [...earlier, next] : [next]);
    const last = earlier.at(-1);
    if (last === undefined) return;
    check.evaluated++;
    const continues = (one: Known) =>
      follows(next, one) || (one.state === next.state && !fallsFrom(next, one));
    if (loaded ? earlier.some(continues) : follows(next, last)) return;
    const what = fallsFrom(next, last)
      ? `the epoch of ${id} fell from ${last.producerEpoch} to ${next.producerEpoch}`
      : `${id} went from ${last.state} to ${next.state}`;
    const observed = loaded ? `${what} when another coordinator took over` : what;
    const step = fallsFrom(next, last) ? "epoch-fell" : `${last.state}:${next.state}`;
    const problem = failure(loaded ? `loaded:${step}` : step, observed);
    const partition = kafka.partition(TRANSACTIONS_TOPIC, home);
    // A fault that loses a decision also loses transitions.
    check.fail(at, problem, { partition, excusedAs: "DecisionsCarriedOut" });
  };

  onTransactionChanged(
    observers,
    (o, at, missedTerm) => {
      if (missedTerm) resumeOwnState(known, o);
      evaluate(o.transactionalId, o.home, stateAfter(o), false, at);
    },
    (o) => noteDeposed(known, o),
  );
  onTransactionsLoaded(observers, ({ broker, partition, leaderEpoch, transactions }, at) => {
    // A stale leader with a shortened log decides nothing [K-20]. An epoch bump for the same leader
    // during the load does not make it stale.
    const isStale = (): boolean => {
      const committed = kafka.partition(TRANSACTIONS_TOPIC, partition).state;
      const { leader = broker, leaderEpoch: present = 0 } = committed ?? {};
      return leaderEpoch < present && leader !== broker;
    };
    if (isStale()) return;
    const judge = (now: Micros): void => {
      // It may have been deposed while it waited to register.
      if (isStale()) return;
      for (const { transactionalId, state, producerId, producerEpoch } of transactions) {
        evaluate(transactionalId, partition, { state, producerId, producerEpoch }, true, now);
      }
    };
    // A KRaft broker can load its log before it has registered. What that log has lost is known only
    // once the broker counts as a leader.
    const { role, shortenings } = kafka.partition(TRANSACTIONS_TOPIC, partition).replica(broker);
    early.delete(partition);
    if (role === "leader" || shortenings.length === 0) judge(at);
    else early.set(partition, { broker, judge });
  });
  observers.on("BecameLeader", ({ topic, partition, broker }, _node, at) => {
    const load = topic === TRANSACTIONS_TOPIC ? early.get(partition) : undefined;
    if (load?.broker !== broker) return;
    early.delete(partition);
    load.judge(at);
  });
}
