/** Records when the model's control plane decided to end a broker's session, which it then has to commit. */
import type { ClusterView } from "../../../observe/state/cluster-view.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { brokerIdOf } from "../../../observe/state/znodes.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";

export class SessionExpiries {
  readonly #decisions = new Map<string, Micros[]>();

  constructor(observers: Observers, view: ClusterView) {
    const expiring = new Map<number, Micros>();
    observers.on("ZkSessionExpiring", ({ session }, _node, at) => void expiring.set(session, at));
    view.ensemble.onCommitted((txn) => {
      if (txn.type !== "closeSession") return;
      const { session, paths } = txn;
      const at = expiring.get(session);
      if (at === undefined) return;
      expiring.delete(session);
      for (const id of paths.flatMap((path) => brokerIdOf(path) ?? []))
        listOf(this.#decisions, brokerName(id)).push(at);
    });
    observers.onStep("MetadataDecided", ({ records }, _node, at) => {
      for (const record of records)
        if (record.type === "BrokerRegistrationChange" && record.fenced === true)
          listOf(this.#decisions, brokerName(record.brokerId)).push(at);
    });
  }

  of(broker: string): readonly Micros[] {
    return this.#decisions.get(broker) ?? [];
  }

  get times(): Micros[] {
    return [...this.#decisions.values()].flat();
  }
}
