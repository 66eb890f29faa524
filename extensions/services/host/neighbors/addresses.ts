/**
 * Resolves a host and port to a machine other than a broker.
 *
 * Names work as in a Compose file: they refer to an application, one of its machines, or a service.
 * An unknown name is resolved by port, to a machine that listens there or did so earlier.
 */
import type { AddressFields } from "../../../../src/scenario/applications/address-schema.ts";
import type { SimNode } from "../../../../src/sim/index.ts";

/** The machines that share one name, which are used round-robin. */
interface Named {
  readonly nodes: SimNode[];
  /**
   * Each client's next index. With a shared index, two clients in lockstep would each reach only
   * one machine.
   */
  readonly next: Map<SimNode, number>;
}

interface Endpoint {
  readonly node: SimNode;
  readonly port: number;
}

export const isLoopback = (host: string) =>
  /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/.test(host);

export class Addresses {
  readonly #named = new Map<string, Named>();
  /** The machines that have listened on each port, in the order in which they started. */
  readonly #ports = new Map<number, SimNode[]>();
  /** The loopback addresses that listeners are bound to, by `machine:port`. */
  readonly #loopbacks = new Map<string, string>();
  /** The machines and ports behind each published port. */
  readonly #published = new Map<number, Endpoint[]>();

  add(
    node: SimNode,
    names: readonly string[],
    { aliases = [], ports = [] }: AddressFields = {},
  ): void {
    for (const pair of ports) {
      const [published, port] = pair.split(":").map(Number) as [number, number];
      this.#published.set(published, [...(this.#published.get(published) ?? []), { node, port }]);
    }
    for (const name of new Set([node.name, ...names, ...aliases])) {
      const named = this.#named.get(name);
      if (named === undefined) this.#named.set(name, { nodes: [node], next: new Map() });
      else named.nodes.push(node);
    }
  }

  /** Maps the port to this machine for the rest of the trial. */
  listens(node: SimNode, port: number, address = "0.0.0.0"): void {
    if (address.startsWith("127.")) this.#loopbacks.set(`${node.name}:${port}`, address);
    else this.#loopbacks.delete(`${node.name}:${port}`);
    const nodes = this.#ports.get(port) ?? [];
    if (!nodes.includes(node)) nodes.push(node);
    this.#ports.set(port, nodes);
  }

  /** The address of the machine's latest listener on this port, if that is a loopback address. */
  loopbackOf(node: SimNode, port: number): string | undefined {
    return this.#loopbacks.get(`${node.name}:${port}`);
  }

  /** The names that stand for exactly one machine. */
  get unique(): [name: string, node: SimNode][] {
    return [...this.#named].flatMap(([name, { nodes }]) =>
      nodes.length === 1 ? [[name, nodes[0] as SimNode]] : [],
    );
  }

  /** Ports at which a machine has listened, in order. */
  portsOf(node: SimNode): number[] {
    const own = [...this.#ports].filter(([, nodes]) => nodes.includes(node));
    return own.map(([port]) => port).sort((a, b) => a - b);
  }

  /** Whether some machine has listened on this port, or publishes it. */
  isTaken(port: number): boolean {
    return this.#ports.has(port) || this.#published.has(port);
  }

  /** Whether some machine has this name. */
  knows(host: string): boolean {
    return this.#named.has(host);
  }

  /** Like `find`, but a published port leads to the port behind it. */
  route(host: string, port: number, from: SimNode): Endpoint | null {
    const node = this.find(host, port, from);
    const isOfHost = isLoopback(host) ? node !== from : host === "host.docker.internal";
    const behind = (isOfHost || node === null ? (this.#published.get(port) ?? []) : []).filter(
      (target) => this.#ports.get(target.port)?.includes(target.node),
    );
    return behind.find((target) => target.node.running) ?? behind[0] ?? (node && { node, port });
  }

  /** Returns null if no machine matches. */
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

/** Picks the next running machine, like a Compose service name. */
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
