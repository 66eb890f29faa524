import { expect, it } from "vitest";
import type { VirtualSocket } from "../../../src/cluster/sockets.ts";
import { WIRE_APIS } from "../../../src/protocol/apis.ts";
import { writeRequest, writeResponse } from "../../../src/protocol/frame.ts";
import { type Process, type ProcessContext, World } from "../../../src/sim/index.ts";
import { acceptTraffic, openTraffic } from "./broker-traffic.ts";

const { Heartbeat, Fetch } = WIRE_APIS;

it("identifies messages between brokers, however their bytes are split", () => {
  const world = new World({ seed: "1" });
  const types: string[] = [];
  world.network.tap = {
    sent: () => {},
    arrived: (_from, _to, service, message) => {
      // Closing a connection is not a message.
      if (service.typeOf(message) !== undefined) types.push(service.typeOf(message));
    },
  };
  const add = (name: string, begin: (context: ProcessContext) => void) =>
    world.addNode({
      name,
      group: "broker",
      factory: (context): Process => {
        begin(context);
        return {};
      },
    });
  const received: number[] = [];
  const server = add("ctl1", (context) => {
    acceptTraffic(context, 9093, (socket) => ({
      opened: () => {},
      received: (bytes) => {
        received.push(bytes.length);
        socket.write(writeResponse(Fetch as never, 12, 7, {}));
      },
      ended: () => {},
    }));
  });
  const client = add("b1", (context) => {
    const socket: VirtualSocket = openTraffic(
      context,
      { node: server.id, port: 9093 },
      {
        opened: () => {
          const header = { correlationId: 7, clientId: "b1" };
          const asked = writeRequest(Fetch as never, { ...header, version: 12 }, {});
          socket.write(asked.subarray(0, 9));
          socket.write(asked.subarray(9));
          socket.write(
            writeRequest(Heartbeat as never, { ...header, correlationId: 8, version: 4 }, {}),
          );
        },
        received: () => {},
        ended: () => {},
      },
    );
  });
  world.start(server);
  world.start(client);
  world.runUntil(1_000_000);
  expect(received).toHaveLength(2);
  expect(types.slice(0, 2)).toEqual(["FetchMetadata.request", "Heartbeat.request"]);
  expect(types).toContain("FetchMetadata.response");
});
