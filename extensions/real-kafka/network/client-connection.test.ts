import { expect, test } from "vitest";
import { TrialInconclusive } from "../../../src/cluster/errors.ts";
import { WIRE_APIS } from "../../../src/protocol/apis.ts";
import { readRequestHeader, writeResponse } from "../../../src/protocol/frame.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import { ClientConnection } from "./client-connection.ts";

/** The client sends two Metadata requests, and disconnects. */
function connected(negotiates) {
  const arrived = [];
  const connection = new ClientConnection({}, { negotiates, requested() {} });
  connection.socket = {
    received: (bytes) => arrived.push(readRequestHeader(new Reader(bytes, 4)).version),
    ended: (reason) => arrived.push(reason),
  };
  for (const correlationId of [0, 1])
    connection.onMessage(
      {},
      { api: "Metadata", correlationId, clientId: "p1", body: { topics: [] } },
    );
  connection.onClose({}, "closed");
  const advertise = (apiKeys) =>
    connection.write(writeResponse(WIRE_APIS.ApiVersions, 0, 0, { apiKeys }));
  return { arrived, advertise };
}

test.each([
  [9, 9],
  [11, 11],
  [13, 12],
])("a broker that has Metadata up to version %i gets version %i", (maxVersion, version) => {
  const { arrived, advertise } = connected(true);
  expect(arrived.splice(0)).toEqual([0]);
  advertise([{ apiKey: WIRE_APIS.Metadata.key, minVersion: 0, maxVersion }]);
  expect(arrived).toEqual([version, version, "closed"]);
});

test("a request that the broker lacks makes the trial inconclusive", () => {
  expect(() => connected(true).advertise([])).toThrow(TrialInconclusive);
});

test("a recent broker gets no ApiVersions request", () => {
  expect(connected(false).arrived).toEqual([12, 12, "closed"]);
});
