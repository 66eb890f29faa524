import { expect, test } from "vitest";
import { makeZxid, type Txn } from "../../../src/model/zookeeper/txn.ts";
import { registeredByEnsemble } from "../../../src/observe/state/registrations.ts";
import { decodeTxn, isSameFailure, readTxnLog } from "./zookeeper-log.ts";

/**
 * A log of ZooKeeper 3.8.4 under Kafka 3.9.2: a session opens, a topic is configured, and a session
 * closes.
 */
const FILE = Buffer.from(
  "WktMRwAAAAIAAAAAAAAAAAAAAACs4gpbAAAAMAIAAAABQwAAAAAAAAAAAAEAAAABAAABm3baqaX////2AABGUAAAAAIA" +
    "AAAAUcbWYEIAAAAAlFgk2wAAAJsCAAAAAUMAAAAAAE4AAAABAAAAPwAAAZt22qwJAAAAAQAAABUvY29uZmlnL3RvcGlj" +
    "cy9vcmRlcnMAAAAyeyJ2ZXJzaW9uIjoxLCJjb25maWciOnsibWluLmluc3luYy5yZXBsaWNhcyI6IjIifX0AAAABAAAA" +
    "HwAAAAV3b3JsZAAAAAZhbnlvbmUAAAAAAQAAAAIAAAAP+R75ukIAAAAAct8NmQAAAEICAAAAAUMAAQAAAAAAAAABAAAB" +
    "AgAAAZt22w2U////9QAAAAEAAAAOL2Jyb2tlcnMvaWRzLzMAAAACAAAAExU4zZdC",
  "base64",
);

test("transactions are decoded into the model's types", () => {
  const entries = readTxnLog(FILE);
  expect(entries[0]?.zxid).toBe(makeZxid(1, 1));
  const txns = entries.map(decodeTxn);
  expect(txns).toMatchObject([
    { type: "createSession", timeoutMs: 18_000 },
    { type: "create", path: "/config/topics/orders", ephemeralOwner: 0 },
    { type: "closeSession", paths: expect.arrayContaining(["/brokers/ids/3"]) },
  ]);
  expect(txns.flatMap((txn) => registeredByEnsemble(txn, 0))).toEqual([]);
  const registration = { ...txns[1], path: "/brokers/ids/3" } as Txn;
  expect(registeredByEnsemble(registration, 7)).toEqual([{ broker: 3, brokerEpoch: 7 }]);
});

test("an entry that a power loss has torn is ignored", () => {
  expect(readTxnLog(FILE.subarray(0, -1))).toHaveLength(2);
  expect(readTxnLog(Buffer.concat([FILE, Buffer.alloc(100)]))).toHaveLength(3);
});

test("a failed multi is the same after a server has marked its parts as errors", () => {
  // From two servers of one ensemble. Only the type of the first part differs.
  const copy = (type: string, request = "8a") => ({
    bytes: Buffer.from(
      `010000029bc40000000000${request}00000002000000010000019b76dabb730000000e00000002${type}00000019` +
        "000000112f636f6e74726f6c6c65725f65706f636800000002ffffffff00000004ffffff99",
      "hex",
    ),
  });
  expect(isSameFailure(copy("0000000d"), copy("ffffffff"))).toBe(true);
  expect(isSameFailure(copy("0000000d"), copy("ffffffff", "8b"))).toBe(false);
});
