/**
 * Decides whether clients recover from a state, if the brokers that are down stay down, the lasting faults
 * go on, and all else heals.
 */

import type { RECOVERY_CHECKS } from "../../../trial/steps/checks/step-check.ts";
import { NumberCache } from "../../engine/number-cache.ts";
import { copyState, type State } from "../../engine/search.ts";
import { newClients, RECORDS } from "../rules/client-rules.ts";
import { silenceUnreachable } from "../rules/lasting-faults.ts";
import { NONE } from "../rules/messages.ts";
import type { Take } from "../rules/moves.ts";
import type { Parts, ToReplica } from "../rules/parts.ts";
import { recordsIn } from "../rules/replica.ts";
import { movesOfKind, type UntimedKind } from "../rules/step-rules.ts";

export type Access = keyof typeof RECOVERY_CHECKS;

/** The usual order of healing. The leaders then look for followers that lag. */
const HEALING: readonly UntimedKind[] = ["register", "reconnect", "resume", "alter-isr", "fetch"];

/** The usual order is given up after this many rounds. */
const MOST_ROUNDS = 8;

export class Recovery {
  readonly #parts: Parts;
  readonly #access: Access;
  readonly #healing: readonly Take[];
  /** Clients that have been told nothing, so that their state shows what a new client gets. */
  readonly #newClients: number;
  readonly #write: ToReplica;
  readonly #producerGone: ToReplica;
  readonly #silence: Take;
  readonly #hasRecord = new NumberCache((id) =>
    Number(recordsIn(this.#parts.replicas.states.at(id)).includes(RECORDS)),
  );

  constructor(parts: Parts, access: Access) {
    const { claim, replicas } = parts;
    const sequence = claim.producer["enable.idempotence"] ? 0 : NONE;
    const batch = {
      record: RECORDS,
      producerId: sequence === NONE ? NONE : RECORDS,
      producerEpoch: sequence,
      sequence,
    };
    this.#parts = parts;
    this.#access = access;
    this.#newClients = parts.clients.states.of(newClients(claim)).id;
    this.#write = replicas.input({ kind: "produce", batch });
    this.#producerGone = replicas.input({ kind: "producer-gone" });
    this.#silence = silenceUnreachable(parts);
    this.#healing = [
      ...HEALING.flatMap((kind) => movesOfKind(parts, kind)).map(({ take }) => take),
      // In Kafka 2.8, a proposal can add a broker that is down, and only the leader removes it again.
      ...movesOfKind(parts, "check-isr").map(
        ({ take }): Take =>
          (state) =>
            this.#silence(state) && take(state),
      ),
      ...(access === "writes" ? [(state: State) => this.#writeOnce(state)] : []),
    ];
  }

  /** True if any order of healing gets there. */
  isPossible(from: State): boolean {
    const parts = this.#parts;
    const told = parts.clientsIn(from).promised.length;
    const start = from.slice();
    for (const broker of parts.brokers) parts.toReplica(start, broker, this.#producerGone);
    this.#silence(start);
    start[parts.clientsIndex] = this.#newClients;
    const hasRecovered = (state: State): boolean =>
      this.#access === "writes"
        ? parts.clientsIn(state).acknowledged !== 0
        : this.#readsAll(state, told);
    return this.#inUsualOrder(start.slice(), hasRecovered) || this.#inAnyOrder(start, hasRecovered);
  }

  #inUsualOrder(state: State, hasRecovered: (state: State) => boolean): boolean {
    const next = state.slice();
    for (let round = 0; round < MOST_ROUNDS; round++) {
      if (hasRecovered(state)) return true;
      for (const take of this.#healing) {
        if (take(next)) copyState(next, state);
        else copyState(state, next);
      }
    }
    return false;
  }

  #inAnyOrder(start: State, hasRecovered: (state: State) => boolean): boolean {
    const reached = new Map([[start.join(), start]]);
    for (const state of reached.values()) {
      if (hasRecovered(state)) return true;
      for (const take of this.#healing) {
        const next = state.slice();
        if (take(next)) reached.set(next.join(), next);
      }
    }
    return false;
  }

  #servingLeader(state: State): number {
    const leader = this.#parts.currentLeader(state);
    return this.#parts.controllerIn(state).hung.includes(leader) ? NONE : leader;
  }

  /** A new producer writes to the current leader, unless its record is there already. */
  #writeOnce(state: State): boolean {
    const leader = this.#servingLeader(state);
    if (leader === NONE || this.#hasRecord.at(state[leader] as number) === 1) return false;
    return this.#parts.toReplica(state, leader, this.#write) !== null;
  }

  /** A record that the leader lacks is lost, which is no outage. */
  #readsAll(state: State, told: number): boolean {
    const parts = this.#parts;
    const leader = this.#servingLeader(state);
    if (leader === NONE) return false;
    // Whatever a leader handles, it reports what a consumer can read.
    const report = parts.replicas.react(state[leader] as number, this.#producerGone)?.report?.value;
    const visible = report?.kind === "report" ? report.report.visible.length : 0;
    return visible >= Math.min(told, parts.summaryIn(state, leader).records);
  }
}
