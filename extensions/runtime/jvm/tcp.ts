/** TCP between a world's machines, addressed by host name or IP address as a JVM expects. */

import { listenTcp, openTcp } from "../../../src/cluster/tcp.ts";
import type { ProcessContext, World } from "../../../src/sim/index.ts";
import type { JvmNetwork } from "./jvm.ts";

/** The first ephemeral port for outgoing connections. */
export const FIRST_PORT = 30_000;

export function addressOfNode(id: number): string {
  return `10.${(id >> 16) & 255}.${(id >> 8) & 255}.${(id & 255) + 1}`;
}

/** Addresses of all machines by name. */
export function hostsOf(world: World): Map<string, string> {
  return new Map(world.nodes.map(({ name, id }) => [name, addressOfNode(id)]));
}

/** Returns the network as seen by this process. */
export function tcpOf(world: World, context: ProcessContext): JvmNetwork {
  return {
    connect(host, port, handler) {
      const wanted = host === "localhost" ? context.name : host;
      const node = world.nodes.find(
        ({ name, id }) => name === wanted || addressOfNode(id) === wanted,
      );
      return node === undefined ? null : openTcp(context, { node: node.id, port }, handler);
    },
    listen(port, accept) {
      let last = FIRST_PORT;
      return listenTcp(context, port, (socket, from) =>
        accept(socket, `${addressOfNode(from)} ${last++}`),
      );
    },
  };
}
