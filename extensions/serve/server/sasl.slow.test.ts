/** Tests successful and failed SASL authentication. */
import { pbkdf2Sync } from "node:crypto";
import { once } from "node:events";
import { createConnection } from "node:net";
import { Kafka, logLevel } from "kafkajs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster } from "../../../entries/testing.ts";
import type { RequestOf, ResponseOf } from "../../../src/protocol/api.ts";
import { type AnyApi, WIRE_APIS, type WireApiName } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { readResponseBody, writeRequest } from "../../../src/protocol/frame.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import type { Partly } from "../../../src/protocol/schema.ts";
import type { TestCluster } from "./test-cluster.ts";

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ users: { "app=1,a": "geheim:ß", other: "x" } });
});

afterAll(async () => {
  await cluster.stop();
});

type Mechanism = "plain" | "scram-sha-256" | "scram-sha-512";

function clientOf(mechanism: Mechanism, username: string, password: string): Kafka {
  return new Kafka({
    brokers: cluster.bootstrapServers.split(","),
    logLevel: logLevel.NOTHING,
    // Topics are auto-created after a short delay.
    retry: { initialRetryTime: 50, retries: 3 },
    sasl: { mechanism, username, password } as never,
  });
}

const MECHANISMS: readonly Mechanism[] = ["plain", "scram-sha-256", "scram-sha-512"];

test.each(MECHANISMS)("%s accepts the correct password", async (mechanism) => {
  const producer = clientOf(mechanism, "app=1,a", "geheim:ß").producer();
  await producer.connect();
  const [sent] = await producer.send({ topic: mechanism, messages: [{ value: "1" }] });
  expect(sent).toMatchObject({ errorCode: 0, baseOffset: "0" });
  await producer.disconnect();
  for (const [name, password] of [
    ["app=1,a", "geheim"],
    ["nobody", ""],
  ] as const) {
    const wrong = clientOf(mechanism, name, password).admin();
    await expect(wrong.connect()).rejects.toThrow(/[Aa]uthentication failed/);
  }
});

test("an unauthenticated client gets no cluster metadata", async () => {
  const brokers = cluster.bootstrapServers.split(",");
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 0 } });
  const admin = kafka.admin();
  await expect(admin.connect().then(() => admin.listTopics())).rejects.toThrow();
  await admin.disconnect();
});

test("ignores further requests from a rejected client", async () => {
  const [host = "", port] = (cluster.bootstrapServers.split(",")[0] ?? "").split(":");
  const socket = createConnection({ host, port: Number(port) });
  const ask = (name: WireApiName, body: object) => {
    const api = WIRE_APIS[name] as unknown as AnyApi;
    socket.write(writeRequest(api, { version: 1, correlationId: 1, clientId: null }, body));
  };
  ask("SaslHandshake", { mechanism: "PLAIN" });
  await once(socket, "data");
  ask("SaslAuthenticate", { authBytes: Buffer.from("\0nobody\0") });
  await once(socket, "data");
  // This request would create the topic.
  ask("Metadata", { topics: [{ name: "sneaked" }] });
  socket.on("error", () => {});
  await new Promise((closed) => socket.once("close", closed));
  const admin = clientOf("plain", "other", "x").admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: "later" }], waitForLeaders: true });
  const topics = await admin.listTopics();
  expect(topics).toContain("later");
  expect(topics).not.toContain("sneaked");
  await admin.disconnect();
});

test("version 0 of the handshake continues with raw SASL messages", async () => {
  const [host = "", port] = (cluster.bootstrapServers.split(",")[0] as string).split(":");
  const bare = (text: string) => {
    const message = Buffer.from(text);
    const length = Buffer.alloc(4);
    length.writeInt32BE(message.length);
    return Buffer.concat([length, message]);
  };
  const handshake = WIRE_APIS.SaslHandshake as unknown as AnyApi;
  const header = { version: 0, correlationId: 1, clientId: "old" };
  for (const [password, answer] of [
    ["x", "00000000"],
    ["y", null],
  ] as const) {
    const socket = createConnection({ host, port: Number(port) });
    socket.write(writeRequest(handshake, header, { mechanism: "PLAIN" }));
    await once(socket, "data");
    socket.write(bare(`\0other\0${password}`));
    const [bytes] = await Promise.race([once(socket, "data"), once(socket, "close")]);
    expect(bytes instanceof Buffer ? bytes.toString("hex") : null).toBe(answer);
    socket.destroy();
  }
});

test("an admin client can create and describe users", async () => {
  const [host = "", port] = (cluster.bootstrapServers.split(",")[0] as string).split(":");
  const socket = createConnection({ host, port: Number(port) });
  const ask = async <W extends WireApiName>(
    name: W,
    body: Partly<RequestOf<(typeof WIRE_APIS)[W]>>,
  ): Promise<ResponseOf<(typeof WIRE_APIS)[W]>> => {
    const api = WIRE_APIS[name] as unknown as AnyApi;
    socket.write(writeRequest(api, { version: 0, correlationId: 1, clientId: null }, body));
    const [bytes] = await once(socket, "data");
    const reader = new Reader(bytes);
    // Skip the length and the correlation ID.
    reader.skip(8);
    return readResponseBody(api, 0, reader) as ResponseOf<(typeof WIRE_APIS)[W]>;
  };
  await ask("SaslHandshake", { mechanism: "PLAIN" });
  const proof = Buffer.from("\0other\0x");
  socket.write(Buffer.concat([Buffer.from([0, 0, 0, proof.length]), proof]));
  await once(socket, "data");

  const salt = Buffer.from("my-salt");
  const saltedPassword = pbkdf2Sync("secret", salt, 8192, 64, "sha512");
  const credential = { name: "late", mechanism: 2, iterations: 8192, salt, saltedPassword };
  const alter = async (body: Partly<RequestOf<typeof WIRE_APIS.AlterUserScramCredentials>>) =>
    (await ask("AlterUserScramCredentials", body)).results.map(({ errorCode }) => errorCode);
  expect(await alter({ upsertions: [credential] })).toEqual([ErrorCode.NONE]);
  const admin = clientOf("scram-sha-512", "late", "secret").admin();
  await admin.connect();
  await admin.disconnect();
  const { results } = await ask("DescribeUserScramCredentials", { users: null });
  expect(results.map(({ user, credentialInfos }) => [user, credentialInfos])).toEqual([
    ["app=1,a", [1, 2].map((mechanism) => ({ mechanism, iterations: 4096 }))],
    ["late", [{ mechanism: 2, iterations: 8192 }]],
    ["other", [1, 2].map((mechanism) => ({ mechanism, iterations: 4096 }))],
  ]);

  const deletions = [{ name: "late", mechanism: 2 }];
  expect(await alter({ deletions })).toEqual([ErrorCode.NONE]);
  expect(await alter({ deletions })).toEqual([ErrorCode.RESOURCE_NOT_FOUND]);
  const weak = [{ ...credential, iterations: 1 }];
  expect(await alter({ upsertions: weak })).toEqual([ErrorCode.UNACCEPTABLE_CREDENTIAL]);
  await expect(clientOf("scram-sha-512", "late", "secret").admin().connect()).rejects.toThrow();
  socket.destroy();
});
