import { expect, test } from "vitest";
import { hasServerError, startsWithServerError } from "./server-errors.ts";

test("UNKNOWN_SERVER_ERROR is found at any level, and other fields may be -1", () => {
  const response = (errorCode: number) => ({
    errorCode: 0,
    topics: [{ partitions: [{ errorCode, offset: -1, leader: null }] }],
  });
  expect([-1, 0, 6].map((code) => hasServerError(response(code)))).toEqual([true, false, false]);
});

test("only a response with a known layout is read without decoding", () => {
  const message = (type: string, code: number) => {
    const bytes = Buffer.alloc(20, 0xff);
    bytes.writeInt16BE(code, 13);
    return startsWithServerError({ type, bytes });
  };
  expect(message("BrokerHeartbeat.response", -1)).toBe(true);
  expect(message("BrokerHeartbeat.response", 41)).toBe(false);
  expect(message("BrokerHeartbeat.request", -1)).toBe(false);
  expect(message("Produce.response", -1)).toBe(false);
});
