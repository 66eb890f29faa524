import { expect, it, vi } from "vitest";
import type { Exchange } from "../../../src/cluster/wire/index.ts";
import type { ProcessContext } from "../../../src/sim/index.ts";
import { HistoryRecorder } from "../../../src/workloads/history-recorder.ts";
import { ApplicationHistory } from "./application-history.ts";

it("records reads from a partition that an incremental fetch omits", () => {
  const recorder = new HistoryRecorder();
  const record = vi.spyOn(recorder, "record");
  const history = new ApplicationHistory(recorder, 1, { requested() {} } as never, {
    now: () => 0,
    requested() {},
    responded() {},
    fetched() {},
  });
  const connection = history.listen({} as ProcessContext);
  const fetch = (sessionEpoch: number, topics: object[], responses: object[]) => {
    const exchange = { api: "Fetch", answered: true } as Exchange;
    const request = { sessionEpoch, topics, forgottenTopicsData: [], isolationLevel: 0 };
    connection.asked(exchange, request as never);
    connection.answered(exchange, [{ responses }] as never);
  };
  const batch = {
    baseOffset: 6,
    lastOffsetDelta: 1,
    producerId: -1,
    control: null,
    cleaned: null,
    records: [{ value: "a" }, { value: "b" }],
  };
  fetch(0, [{ topic: "orders", partitions: [{ partition: 0, fetchOffset: 7 }] }], []);
  fetch(1, [], [{ topic: "orders", partitions: [{ partitionIndex: 0, records: [batch] }] }]);
  expect(record).toHaveBeenLastCalledWith(2, "ok", "poll", 0, [
    { f: "poll", records: [{ key: "orders-0", offset: 7, value: "b" }] },
  ]);
});
