/**
 * Whom an application means by a host and a port, when it is no broker.
 *
 * Names are those of a Compose file: of an application, of one of its machines, of a service. Code that
 * comes from elsewhere has other names, and then the port tells: whoever listens there, or did before.
 */
import type { SimNode } from "../../../sim/index.ts";

/** Machines that answer to one name, in turn. */
interface Named {
  readonly nodes: SimNode[];
  /** For each client: with one turn for all, two clients in step would each meet one machine only. */
  readonly next: Map<SimNode, number>;
}

export const isLoopback = (host: string) =>
  /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/.test(host);

export class Addresses {
  readonly #named = new Map<string, Named>();
  /** By port: machines that have listened there, in the order in which they began. */
  readonly #ports = new Map<number, SimNode[]>();

  add(node: SimNode, names: readonly string[]): void {
    for (const name of new Set([node.name, ...names])) {
      const named = this.#named.get(name);
      if (named === undefined) this.#named.set(name, { nodes: [node], next: new Map() });
      else named.nodes.push(node);
    }
  }

  /** It listens there from now on; its machine is meant by the port as long as the trial lasts. */
  listens(node: SimNode, port: number): void {
    const nodes = this.#ports.get(port) ?? [];
    if (!nodes.includes(node)) nodes.push(node);
    this.#ports.set(port, nodes);
  }

  /** Ports at which a machine has listened, in order. */
  portsOf(node: SimNode): number[] {
    const own = [...this.#ports].filter(([, nodes]) => nodes.includes(node));
    return own.map(([port]) => port).sort((a, b) => a - b);
  }

  /** Whether some machine has this name. */
  knows(host: string): boolean {
    return this.#named.has(host);
  }

  /** null: nobody. */
  find(host: string, port: number, from: SimNode): SimNode | null {
    const there = this.#ports.get(port) ?? [];
    if (isLoopback(host)) {
      if (there.includes(from)) return from;
    } else {
      const named = this.#named.get(host);
      if (named !== undefined) return inTurn(named, from);
    }
    return there.find(({ running }) => running) ?? there[0] ?? null;
  }
}

/** As the names of a Compose file: each time the next machine that runs. */
function inTurn({ nodes, next }: Named, from: SimNode): SimNode {
  const first = next.get(from) ?? 0;
  for (let i = 0; i < nodes.length; i++) {
    const node = nodes[(first + i) % nodes.length] as SimNode;
    if (!node.running) continue;
    next.set(from, (first + i + 1) % nodes.length);
    return node;
  }
  return nodes[0] as SimNode;
}
