/** An untimed partition with up to three replicas, which decides as the model and a user's variant do. */
import { checkpointWait, formatStep, type Step } from "../../../scenario/steps/steps.ts";
import { Numbering } from "../machine.ts";
import { NumberCache } from "../number-cache.ts";
import { PairTable } from "../pair-table.ts";
import type { Move, State, System } from "../search.ts";
import type { Claim } from "./claim.ts";
import { HARMS, type Harm, harmIn, missingOffset, newClients, RECORDS } from "./client-rules.ts";
import { stateOf } from "./control-planes.ts";
import { newController } from "./controller-rules.ts";
import { NONE } from "./messages.ts";
import { movesOf } from "./moves.ts";
import { Parts } from "./parts.ts";
import { Reducer, validReductions } from "./reducer.ts";
import { newReplica, type Replica } from "./replica.ts";
import { SettledStates, spares } from "./settled-states.ts";

/** Followers fetch this often in the setup. The third fetch tells them the high watermark. */
const SETUP_ROUNDS = 2;

export class SmallPartition implements System<Step, Harm> {
  readonly parts: Parts;
  readonly moves: readonly Move<Step>[];
  /** The first broker leads, and every replica has had the chance to copy the first record. */
  readonly initial: State;
  /** The same for a search without power loss, in which states do not differ by what is on disk. */
  readonly initialWithoutDisks: State;
  /** False if even the first record is not acknowledged, so that there is nothing to lose. */
  readonly acknowledges: boolean;
  /** False if a later record is not acknowledged without a fault, so that a pass would mean little. */
  readonly acknowledgesAll: boolean;
  readonly #byName: ReadonlyMap<string, Move<Step>>;
  readonly #settled: SettledStates;
  /** By leader, the faults that leave it and the clients alone. */
  readonly #sparing: readonly ReadonlySet<Move<Step>>[];
  #reducer: Reducer | null = null;
  /** The number of each replica's list of records. */
  readonly #logs = new Numbering<readonly number[]>();
  readonly #logOf = new NumberCache((replica) => {
    const { entries } = this.parts.replicas.states.at(replica);
    return this.#logs.of(entries.map(({ batch }) => batch.record)).id;
  });
  /** By the current leader's records and the clients' state: the index in `HARMS`, or NONE. */
  readonly #harms = new PairTable();

  constructor(claim: Claim) {
    this.parts = new Parts(claim);
    this.moves = movesOf(this.parts);
    this.#byName = new Map(this.moves.map((move) => [formatStep(move.step), move]));
    this.#settled = new SettledStates(this.parts);
    this.#sparing = claim.replicas.map(
      (leader) => new Set(this.moves.filter(({ step }) => spares(step, leader))),
    );
    this.initial = this.#setUp();
    this.initialWithoutDisks = this.#changeReplicas(this.initial, () => ({ flushed: NONE }));
    const state = this.initial.slice();
    this.acknowledges = this.#hasAcknowledged(state, 1);
    for (let record = 1; record < RECORDS && this.acknowledges; record++) this.#writeToAll(state);
    this.acknowledgesAll = this.#hasAcknowledged(state, RECORDS);
  }

  /** It is replaced when the variant has read an input that one of its reductions changes. */
  get reducer(): Reducer {
    const valid = validReductions(this.parts);
    if (this.#reducer?.reductions.length !== valid.length)
      this.#reducer = new Reducer(this.parts, valid);
    return this.#reducer;
  }

  /** Takes a step in place. Returns false if it is not possible, and then leaves the state as it was. */
  take(state: State, step: Step): boolean {
    const next = state.slice();
    if (this.#byName.get(formatStep(step))?.take(next) !== true) return false;
    state.set(next);
    return true;
  }

  /** The broker that leads in the controller's current epoch and knows it, or NONE. */
  currentLeader(state: State): number {
    const { leader, leaderEpoch } = this.parts.controllerIn(state);
    if (leader === NONE) return NONE;
    const replica = this.parts.summaryIn(state, leader);
    return replica.leaderEpoch === leaderEpoch && replica.leads ? leader : NONE;
  }

  harmOf(state: State): Harm | null {
    const clients = this.parts.clientsIn(state);
    const leader = this.currentLeader(state);
    if (leader === NONE) return clients.isContradicted ? "loss" : null;
    const log = this.#logOf.at(state[leader] as number);
    const clientsId = state[this.parts.clientsIndex] as number;
    let slot = this.#harms.find(log, clientsId);
    if (slot < 0) {
      const harm = harmIn(clients, this.parts.replicaIn(state, leader).entries);
      slot = this.#harms.add(log, clientsId, harm === null ? NONE : HARMS.indexOf(harm));
    }
    const index = this.#harms.first(slot);
    return index === NONE ? null : (HARMS[index] as Harm);
  }

  /** The first offset at which the current leader lacks the promised record, or NONE. */
  lostOffset(state: State): number {
    const leader = this.currentLeader(state);
    if (leader === NONE) return NONE;
    return missingOffset(
      this.parts.clientsIn(state).promised,
      this.parts.replicaIn(state, leader).entries,
    );
  }

  isSettled(state: State): boolean {
    const current = this.currentLeader(state);
    const leader = current === NONE ? this.#settled.lastingLeader(state) : current;
    return leader !== NONE && this.#settled.isSettled(state, leader);
  }

  harmlessFaults(state: State): ReadonlySet<Move<Step>> | undefined {
    const leader = this.currentLeader(state);
    if (leader === NONE || !this.#settled.dependsOnlyOn(state, leader)) return undefined;
    return this.#sparing[leader - 1];
  }

  #setUp(): State {
    const { parts } = this;
    const { replicas, broker: config } = parts.claim;
    const controller = newController(parts.claim);
    const state = Uint32Array.of(
      parts.controllers.states.of(controller).id,
      ...replicas.map((id) => parts.replicas.states.of(newReplica(id)).id),
      parts.clients.states.of(newClients()).id,
    );
    const metadata = { states: [stateOf(controller)], brokers: controller.brokers };
    const input = parts.replicas.input({ kind: "metadata", metadata });
    for (const id of replicas) parts.toReplica(state, id, input);
    this.#fetchAll(state);
    this.#writeToAll(state);
    if (checkpointWait(config) === null) return state;
    return this.#changeReplicas(state, ({ highWatermark }) => ({ checkpoint: highWatermark }));
  }

  #writeToAll(state: State): void {
    this.take(state, { kind: "write", brokers: [1] });
    for (let round = 0; round < SETUP_ROUNDS; round++) this.#fetchAll(state);
  }

  #fetchAll(state: State): void {
    for (const id of this.parts.claim.replicas) this.take(state, { kind: "fetch", brokers: [id] });
  }

  #hasAcknowledged(state: State, records: number): boolean {
    const { waiting = [] } = this.parts.replicaIn(state, 1).leadership ?? {};
    return this.parts.clientsIn(state).promised.length >= records && waiting.length === 0;
  }

  #changeReplicas(state: State, change: (replica: Replica) => Partial<Replica>): State {
    const { parts } = this;
    const changed = state.slice();
    for (const id of parts.claim.replicas) {
      const replica = parts.replicaIn(state, id);
      changed[id] = parts.replicas.states.of({ ...replica, ...change(replica) }).id;
    }
    return changed;
  }
}
