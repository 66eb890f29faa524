import { expect, it } from "vitest";
import type { SocketHandler } from "../../../src/cluster/sockets.ts";
import { makeZxid } from "../../../src/model/zookeeper/txn.ts";
import { tapZooKeeper } from "./zookeeper-traffic.ts";

const int = (value: number) => Buffer.from(new Int32Array([value]).buffer).reverse();
const text = (value: string) => Buffer.concat([int(value.length), Buffer.from(value)]);
const framed = (...parts: Buffer[]) => Buffer.concat([int(Buffer.concat(parts).length), ...parts]);
const part = (type: number) => Buffer.concat([int(type), Buffer.of(0), int(-1)]);
const reply = (xid: number, code: number, ...body: Buffer[]) =>
  framed(int(xid), int(0), int(0), int(code), ...body);

function tapped() {
  const seen: unknown[] = [];
  const passed: Uint8Array[] = [];
  const pass = (bytes: Uint8Array) => void passed.push(bytes);
  let server: SocketHandler;
  const client = tapZooKeeper(
    { opened() {}, received: pass, ended() {} },
    (handler) => {
      server = handler;
      return { write: pass, finish() {}, end() {} };
    },
    {
      sent: (request) => seen.push(request),
      completed: ({ path }, code, data) => seen.push([path, code, data]),
      disconnected: () => seen.push("disconnected"),
      watchesRestored: (zxid) => seen.push({ zxid }),
    },
  );
  // The handshake would read as a getData request.
  const greet = () => {
    client.write(framed(int(0), int(4), text("/handshake")));
    server.received(framed(int(0), int(6000)));
  };
  return { client, server, seen, passed, greet };
}

it("pairs reads with their replies, however the bytes are split, and passes them on", () => {
  const { client, server, seen, passed, greet } = tapped();
  greet();
  client.write(Buffer.concat([1, 2].map((xid) => framed(int(xid), int(4), text(`/${xid}`)))));
  const replies = Buffer.concat([reply(-1, 0), reply(1, -101), reply(2, 0, text("{}"))]);
  for (const byte of replies) server.received(Uint8Array.of(byte));
  expect(seen.slice(2)).toEqual([
    ["/1", -101, ""],
    ["/2", 0, "{}"],
  ]);
  expect(Buffer.concat(passed.slice(3))).toEqual(replies);
});

it("finds the error of a create behind the check of the controller's epoch", () => {
  const { client, server, seen, greet } = tapped();
  greet();
  client.write(framed(int(1), int(14), part(13), text("/epoch"), int(1), part(1), text("/state")));
  server.received(reply(1, 0, part(-1), int(0), part(-1), int(-110)));
  expect(seen).toEqual([{ op: "fencedCreate", path: "/state" }, ["/state", -110, ""]]);
});

it.each([
  [101, 0, [{ zxid: makeZxid(3, 9) }]],
  [105, 0, [{ zxid: makeZxid(3, 9) }]],
  [101, -118, []],
  [9, 0, []],
])("takes the zxid of restored watches from request type %i with code %i", (type, code, zxids) => {
  const { client, server, seen, greet } = tapped();
  greet();
  client.write(framed(int(7), int(type)));
  server.received(Buffer.concat([reply(-1, 0), framed(int(7), int(3), int(9), int(code))]));
  expect(seen).toEqual(zxids);
});

it("reports the end of a connection once, and only after its handshake", () => {
  const failed = tapped();
  failed.server.ended("reset");
  expect(failed.seen).toEqual([]);
  const { client, server, seen, greet } = tapped();
  greet();
  server.ended("reset");
  client.end();
  expect(seen).toEqual(["disconnected"]);
});
