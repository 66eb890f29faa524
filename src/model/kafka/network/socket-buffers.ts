/** The socket buffers of a broker, whether it is the model's or a real one. */
import type { SimNode } from "../../../sim/index.ts";
import type { BrokerConfig } from "../config.ts";

/** Of the connections that a broker opens, only those of its fetchers receive much. */
export function setSocketBuffers(
  { buffers }: Pick<SimNode, "buffers">,
  config: BrokerConfig,
): void {
  buffers.opened = { receive: config["replica.socket.receive.buffer.bytes"] };
  buffers.accepted = {
    send: config["socket.send.buffer.bytes"],
    receive: config["socket.receive.buffer.bytes"],
  };
}
