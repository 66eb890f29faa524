/**
 * Brokers that registered again without any controller noticing the restart [C-1d].
 *
 * A controller notices a restart by comparing the list of brokers with the previous one. During a
 * failover it has no previous list, and a busy controller may be replaced before it handles the
 * change [CTL-1]. Once it has given the broker a role it has noticed, because requests for the
 * previous incarnation are rejected [CTL-36].
 */
import { brokerIdOf, eachZnodeWrite } from "../../../observe/state/znodes.ts";
import type { KafkaShadow, Micros, Observers, OfReplica } from "../cause.ts";

export class Restarts {
  /** When each currently registered broker registered. */
  readonly registered = new Map<number, Micros>();
  /** Brokers whose process has ended and that have not registered again. */
  readonly down = new Set<number>();
  /** Registrations that no controller has handled yet. */
  readonly #pending = new Map<number, Micros>();
  readonly #unnoticed = new Map<number, Micros>();
  readonly #stopped = new Map<number, Micros>();
  /** The current controller, if any. `ready` means that it has read the list of brokers. */
  #controller: { readonly broker: number; readonly epoch: number; ready: boolean } | null = null;
  readonly #notify: (broker: number, at: Micros) => void;

  constructor(
    observers: Observers,
    shadow: KafkaShadow,
    notify: (broker: number, at: Micros) => void,
  ) {
    this.#notify = notify;
    observers.on("ControllerElected", (o, _node, at) => {
      this.#ended(at);
      this.#controller = { broker: o.broker, epoch: o.controllerEpoch, ready: false };
    });
    observers.on("ControllerTookOver", (o) => {
      if (this.#controller?.epoch === o.controllerEpoch) this.#controller.ready = true;
    });
    const resigned = (o: { readonly broker: number }, _node: number, at: Micros) => {
      if (this.#controller?.broker === o.broker) this.#ended(at);
    };
    observers.on("ControllerResigned", resigned);
    observers.on("BrokerSessionExpired", resigned);
    const stopped = (_o: unknown, node: number, at: Micros) => {
      for (const [broker, id] of shadow.nodes) {
        if (id !== node) continue;
        this.down.add(broker);
        this.#stopped.set(broker, at);
        if (this.#controller?.broker === broker) this.#ended(at);
      }
    };
    for (const kind of ["NodePoweredOff", "NodeKilled", "NodeExited"] as const) {
      observers.on(kind, stopped);
    }
    shadow.zooKeeper.onCommitted((txn, _zxid, at) => {
      eachZnodeWrite(txn, ({ op, path }) => {
        const broker = brokerIdOf(path);
        if (broker === null || op === "setData") return;
        if (op === "create") this.#registered(broker, at);
        else this.registered.delete(broker);
      });
    });
    this.#watchQuorum(shadow);
    shadow.onStateWritten((_partition, { byController, state }) => {
      // A controller that writes partition states has read the list [CTL-10].
      if (byController && state.controllerEpoch === this.#controller?.epoch) {
        this.#controller.ready = true;
      }
    });
    const reported = ({ broker }: OfReplica) => {
      this.#pending.delete(broker);
    };
    observers.on("BecameFollower", reported);
    observers.on("BecameLeader", reported);
  }

  /**
   * In KRaft, a restart goes unnoticed if the broker registers again before it has been fenced
   * [BRK-11].
   */
  #watchQuorum({ view }: KafkaShadow): void {
    const incarnations = new Map<number, { readonly incarnation: string; fenced: boolean }>();
    view.quorum.onCommitted(({ records }, at) => {
      for (const record of records) {
        if (record.type === "RegisterBroker") {
          const { brokerId, incarnationId: incarnation, fenced } = record;
          const before = incarnations.get(brokerId);
          if (before?.incarnation === incarnation) continue;
          // It stays in its previous incarnation's ISRs until it is explicitly fenced.
          incarnations.set(brokerId, { incarnation, fenced: before?.fenced ?? fenced });
          this.registered.set(brokerId, at);
          this.down.delete(brokerId);
          if (before?.fenced === false) this.#missed(brokerId, at);
        } else if (record.type === "BrokerRegistrationChange" && record.fenced !== undefined) {
          const current = incarnations.get(record.brokerId);
          if (current !== undefined) current.fenced = record.fenced;
        }
      }
    });
  }

  /**
   * When the broker had an unnoticed restart, in or after the incarnation that found a loss at `lostAt`, or
   * null. On a wiped disk, a loss shows only when the logs are created, which is after the registration.
   */
  unnoticedSince(broker: number, lostAt: Micros): Micros | null {
    const since = Math.min(lostAt, this.#stopped.get(broker) ?? lostAt);
    const at = this.#unnoticed.get(broker);
    return at === undefined || at < since ? null : at;
  }

  #registered(broker: number, at: Micros): void {
    this.registered.set(broker, at);
    this.down.delete(broker);
    if (this.#controller?.ready) this.#pending.set(broker, at);
    else this.#missed(broker, at);
  }

  #ended(at: Micros): void {
    this.#controller = null;
    for (const broker of this.#pending.keys()) this.#missed(broker, at);
    this.#pending.clear();
  }

  #missed(broker: number, at: Micros): void {
    this.#unnoticed.set(broker, at);
    this.#notify(broker, at);
  }
}
