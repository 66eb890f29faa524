import { expect, test } from "vitest";
import { type AnyApi, WIRE_APIS } from "../../../src/protocol/apis.ts";
import { writeRequest, writeResponse } from "../../../src/protocol/frame.ts";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch } from "../../../src/protocol/records.ts";
import { SECOND } from "../../../src/sim/index.ts";
import { Readiness } from "../../services/host/readiness.ts";
import { ApplicationTap } from "./application-tap.ts";

const topicId = "E2sBNX0IQ5yCk1euFLmhCw";

function tapped() {
  const heard: unknown[] = [];
  const tap = new ApplicationTap(
    { asked: (_, request) => heard.push(request), answered: (_, [answer]) => heard.push(answer) },
    (id) => (id === topicId ? "orders" : id),
  );
  const ask = (name: string, api: unknown, version: number, body: object) => {
    const bytes = writeRequest(api as AnyApi, { version, correlationId: 1, clientId: "c" }, body);
    tap.receive({ type: `${name}.request`, bytes });
  };
  return { heard, tap, ask };
}

test("a send that identifies its topic by id is reported with the topic name", () => {
  const { heard, tap, ask } = tapped();
  const batch = newBatch({ records: [{ timestamp: 1, key: null, value: "a", headers: [] }] });
  const partitionData = [{ index: 1, records: writeBatches([batch]) }];
  ask("Produce", WIRE_APIS.Produce, 13, { acks: -1, topicData: [{ topicId, partitionData }] });
  const partitionResponses = [{ index: 1, baseOffset: 7 }];
  const answer = { responses: [{ topicId, partitionResponses }] };
  tap.receive({
    type: "Produce.response",
    bytes: writeResponse(WIRE_APIS.Produce as AnyApi, 13, 1, answer),
  });
  expect(heard).toMatchObject([
    {
      topicData: [{ name: "orders", partitionData: [{ records: { records: [{ value: "a" }] } }] }],
    },
    { responses: [{ name: "orders", partitionResponses }] },
  ]);
});

test("an incremental fetch includes the partitions that its session remembers", () => {
  const { heard, ask } = tapped();
  const partitions = [{ partition: 2, fetchOffset: 5 }];
  ask("Fetch", WIRE_APIS.Fetch, 17, { sessionEpoch: 0, topics: [{ topicId, partitions }] });
  ask("Fetch", WIRE_APIS.Fetch, 17, { sessionEpoch: 1, topics: [] });
  expect(heard[1]).toMatchObject({ topics: [{ topic: "orders", partitions }] });
});

test.each(["Consumer", "Share", "Streams"])(
  "the heartbeats of a %s group do not keep an application from being ready",
  (kind) => {
    const readiness = new Readiness();
    const asked = ({ api }) => readiness.requested(api, 10 * SECOND);
    const tap = new ApplicationTap({ asked, answered() {} }, (id) => id);
    readiness.consumes();
    tap.receive({ type: `${kind}GroupHeartbeat.request`, bytes: new Uint8Array(16) });
    expect(readiness.isReady(10 * SECOND)).toBe(true);
  },
);
