/** Sends requests in a chosen API version, to imitate older clients. */
import { connect } from "node:net";
import type { RequestOf, ResponseOf } from "../../../../src/protocol/api.ts";
import { type AnyApi, WIRE_APIS, type WireApiName } from "../../../../src/protocol/apis.ts";
import { FrameSplitter, readResponseBody, writeRequest } from "../../../../src/protocol/frame.ts";
import { Reader } from "../../../../src/protocol/reader.ts";
import type { Partly } from "../../../../src/protocol/schema.ts";

const LARGEST = 1 << 24;

/** Sends one request on a new connection. Rejects if the broker closes it without responding. */
export function ask<W extends WireApiName>(
  server: string,
  name: W,
  version: number,
  body: Partly<RequestOf<(typeof WIRE_APIS)[W]>>,
): Promise<ResponseOf<(typeof WIRE_APIS)[W]>> {
  const [host = "", port] = server.split(":");
  const api = WIRE_APIS[name] as unknown as AnyApi;
  const socket = connect(Number(port), host);
  const splitter = new FrameSplitter(LARGEST, 4);
  socket.write(writeRequest(api, { version, correlationId: 1, clientId: "older" }, body));
  return new Promise((answered, failed) => {
    socket.on("data", (bytes) => {
      for (const frame of splitter.push(bytes as Buffer)) {
        const reader = new Reader(frame);
        reader.skip(4);
        answered(readResponseBody(api, version, reader) as ResponseOf<(typeof WIRE_APIS)[W]>);
        socket.destroy();
      }
    });
    socket.once("error", failed);
    socket.once("close", () => failed(new Error(`no response to ${name} version ${version}`)));
  });
}
