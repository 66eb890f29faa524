import { expect, it } from "vitest";
import type { Connection } from "../../../sim/index.ts";
import type { Frame } from "../../protocol/frame.ts";
import { ClientConnection } from "./client-connection.ts";

it.each([
  ["closed", [1, 2]],
  ["reset", [1]],
] as const)(
  "of three requests on a connection that is %s, %j are processed",
  (reason, expected) => {
    const socket = {} as Connection<Frame>;
    const handled: number[] = [];
    const connection = new ClientConnection(socket, { isBusy: false }, (frame) =>
      handled.push(frame.correlationId),
    );
    for (const correlationId of [1, 2, 3]) {
      connection.onMessage(socket, { response: false, correlationId } as Frame);
    }
    connection.onClose(socket, reason);
    connection.respondProduce(null);
    connection.respondProduce(null);
    expect(handled).toEqual(expected);
  },
);
