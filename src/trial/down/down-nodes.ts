/** Tracks the nodes that count as down for `maxDown`: from the start of any fault on them until they are back. */

import type { FaultInjector } from "../../faults/injector.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import type { Roles } from "../../observe/state/roles.ts";
import type { World } from "../../sim/index.ts";
import type { Layout } from "./layout.ts";

export interface DownSources {
  readonly world: World;
  readonly view: ClusterView;
  readonly roles: Roles;
  readonly injector: FaultInjector;
}

export class DownNodes {
  readonly #sources: DownSources;
  /** The servers that a fault has hit, and that have not been seen back since. */
  #struck: string[] = [];

  constructor(sources: DownSources, { servers }: Layout) {
    this.#sources = sources;
    sources.world.observers.on("FaultStarted", ({ targets }) => {
      this.#struck = this.with(targets).filter((name) => servers.includes(name));
    });
  }

  /** The nodes that are down if a fault on `targets` begins now. */
  with(targets: readonly string[]): string[] {
    const away = this.#struck.filter((name) => !isBack(this.#sources, name));
    const underFault = this.#sources.injector.inForce.flatMap((fault) => fault.targets);
    return [...new Set([...away, ...underFault, ...targets])];
  }
}

/** A broker is back once it has registered again. It may still be catching up. */
function isBack({ roles, view }: DownSources, name: string): boolean {
  if (roles.node(name)?.running !== true) return false;
  const [, id] = /^b(\d+)$/.exec(name) ?? [];
  if (id === undefined) return true;
  return view.liveBrokers.has(Number(id)) && view.brokers[Number(id)]?.registered === true;
}
