/**
 * Stand-ins for `zookeeper-shell.sh` and `kafka-features.sh`. Each sends one request over the
 * simulated network. The caller watches for the commit and retries.
 */

import { FrameSplitter } from "../../../src/protocol/frame.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import { array, bool, int8, int16, int32, string, struct } from "../../../src/protocol/schema.ts";
import { Writer } from "../../../src/protocol/writer.ts";
import type { JvmNetwork } from "../../runtime/jvm/index.ts";
import { OP } from "../decode/zookeeper-log.ts";
import { CLIENT_PORT } from "../nodes/broker-settings.ts";
import { ZOOKEEPER_PORT } from "../nodes/zookeeper-server.ts";

export type Tool = (network: JvmNetwork, host: string) => void;

const TIMEOUT_MS = 10_000;
const UPDATE_FEATURES = 57;
const [UPGRADE, SAFE_DOWNGRADE] = [1, 2];
const VERSION = { number: 1, flexible: true };
const FEATURES_REQUEST = struct({
  timeoutMs: int32,
  updates: array(struct({ name: string, level: int16, upgradeType: int8 })),
  validateOnly: bool,
});
const ERROR = { errorCode: int16, errorMessage: string.nullable() };
const FEATURES_RESPONSE = struct({
  throttleTimeMs: int32,
  ...ERROR,
  results: array(struct({ name: string, ...ERROR })),
});
/** A correlation ID and no tagged fields. */
const RESPONSE_HEADER = 5;
const LARGEST = 1 << 20;
const [ANY_VERSION, NULL_DATA, PERSISTENT] = [-1, -1, 0];
/** One entry that gives everyone all permissions. */
const OPEN_ACL = [1, 31, "world", "anyone"];

export const createZnode = (path: string): Tool =>
  inSession(OP.create, path, NULL_DATA, ...OPEN_ACL, PERSISTENT);
export const deleteZnode = (path: string): Tool => inSession(OP.delete, path, ANY_VERSION);
export const setZnode = (path: string, data: string): Tool =>
  inSession(OP.setData, path, data, ANY_VERSION);

function inSession(...request: (number | string)[]): Tool {
  // The protocol version, a 64-bit zxid, the timeout, a 64-bit session ID and a password.
  const handshake = [0, 0, 0, TIMEOUT_MS, 0, 0, "\0".repeat(16)];
  const frames = [handshake, [1, ...request], [2, OP.closeSession]].map((fields) =>
    frame((out) => {
      for (const field of fields) {
        out.int32(typeof field === "number" ? field : Buffer.byteLength(field));
        if (typeof field === "string") out.text(field);
      }
    }),
  );
  return conversation(ZOOKEEPER_PORT, frames);
}

interface FeatureUpdate {
  readonly name: string;
  readonly level: number;
  readonly isDowngrade: boolean;
}

/** `rejected` gets Kafka's message if the request fails. */
export function updateFeatures(
  wanted: readonly FeatureUpdate[],
  rejected: (error: string) => void,
): Tool {
  const updates = wanted.map((one) => ({
    ...one,
    upgradeType: one.isDowngrade ? SAFE_DOWNGRADE : UPGRADE,
  }));
  const request = frame((out) => {
    out.int16(UPDATE_FEATURES);
    out.int16(VERSION.number);
    out.int32(1); // The correlation ID
    out.int16(-1); // No client ID
    out.varuint(0);
    FEATURES_REQUEST.codec.write(
      out,
      { timeoutMs: TIMEOUT_MS, updates, validateOnly: false },
      VERSION,
    );
  });
  return conversation(CLIENT_PORT, [request], (bytes) => {
    const response = FEATURES_RESPONSE.codec.read(
      new Reader(bytes.subarray(RESPONSE_HEADER)),
      VERSION,
    );
    const error = [response, ...response.results].find(({ errorCode }) => errorCode !== 0);
    if (error !== undefined) rejected(error.errorMessage ?? `error ${error.errorCode}`);
  });
}

function frame(write: (out: Writer) => void): Uint8Array {
  const out = new Writer();
  out.int32(0);
  write(out);
  out.patchInt32(0, out.length - 4);
  return out.written();
}

/** Sends each frame after the response to the previous one. */
function conversation(
  port: number,
  frames: readonly Uint8Array[],
  onResponse?: (bytes: Uint8Array) => void,
): Tool {
  return (network, host) => {
    const left = [...frames];
    const next = (): void => {
      const bytes = left.shift();
      if (bytes === undefined) socket?.end();
      else socket?.write(bytes);
    };
    const responses = new FrameSplitter(LARGEST);
    const received = (bytes: Uint8Array): void => {
      for (const response of responses.push(bytes)) {
        onResponse?.(response);
        next();
      }
    };
    const socket = network.connect(host, port, { opened: next, received, ended: () => {} });
  };
}
