/** The network of a server's JVM: separate messages on Kafka's ports, and plain TCP on all others. */

import type { ProcessContext, World } from "../../../src/sim/index.ts";
import { addressOfNode, type JvmNetwork, tcpOf } from "../../runtime/jvm/index.ts";
import { CLIENT_PORT, CONTROLLER_PORT } from "../nodes/broker-settings.ts";
import {
  acceptTraffic,
  type OutboundListener,
  openTraffic,
  type TrafficListener,
} from "./broker-traffic.ts";

const KAFKA_PORTS = [CLIENT_PORT, CONTROLLER_PORT];
const FIRST_PORT = 30_000;

export interface KafkaNetwork extends JvmNetwork {
  /** The address and port of the next connection from a node. */
  peer(node: number): string;
}

/**
 * `onOutbound` is called for each Kafka request that the process sends, and for each response. `served` is
 * the same for the requests that it receives.
 */
export function kafkaNetwork(
  world: World,
  context: ProcessContext,
  onOutbound?: OutboundListener,
  served?: TrafficListener,
): KafkaNetwork {
  const tcp = tcpOf(world, context);
  let nextPort = FIRST_PORT;
  const peer = (node: number) => `${addressOfNode(node)} ${nextPort++}`;
  return {
    peer,
    connect(host, port, handler) {
      if (!KAFKA_PORTS.includes(port)) return tcp.connect(host, port, handler);
      const node = world.nodes.find(({ id, name }) => name === host || addressOfNode(id) === host);
      if (node === undefined) return null;
      const to = { node: node.id, port };
      return openTraffic(context, to, handler, (message) => onOutbound?.(message, to));
    },
    listen(port, accept) {
      if (!KAFKA_PORTS.includes(port)) return tcp.listen(port, accept);
      return acceptTraffic(context, port, (socket, node) => accept(socket, peer(node)), served);
    },
  };
}
