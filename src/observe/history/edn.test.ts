import { describe, expect, it } from "vitest";
import { writeEdnHistory, writeEdnOp } from "./edn.ts";
import { readEdnList } from "./edn-reader.ts";
import type { Op } from "./history.ts";

const op = (more: Partial<Op>): Op => ({
  index: 3,
  process: 1,
  type: "ok",
  f: "send",
  time: 12,
  value: [],
  ...more,
});

describe("Jepsen's EDN format", () => {
  it("writes a send's offset at ok but not at invoke", () => {
    const value = [{ f: "send", key: "orders-0", value: "v7", offset: 4 }] as const;
    expect(writeEdnOp(op({ value, acks: -1 }))).toBe(
      '{:index 3, :time 12000, :process 1, :type :ok, :f :send, :value [[:send "orders-0" [4 "v7"]]], :acks -1}',
    );
    const invoked = [{ f: "send", key: "orders-0", value: "v7", offset: null }] as const;
    expect(writeEdnOp(op({ type: "invoke", value: invoked }))).toContain(
      ':value [[:send "orders-0" "v7"]]',
    );
    expect(writeEdnOp(op({ value: invoked }))).toContain('[nil "v7"]');
  });

  it("groups polled records by key and escapes strings", () => {
    const records = [
      { key: "a-0", offset: 0, value: 'say "x"\n' },
      { key: "b-0", offset: 5, value: "y" },
      { key: "a-0", offset: 1, value: "z" },
    ];
    expect(writeEdnOp(op({ f: "poll", value: [{ f: "poll", records }] }))).toContain(
      ':value [[:poll {"a-0" [[0 "say \\"x\\"\\n"] [1 "z"]] "b-0" [[5 "y"]]}]]',
    );
  });

  it("writes assignments, rebalances, errors and the final phase", () => {
    const assign = op({ f: "assign", keys: ["a-0"], seekToBeginning: true, final: true });
    expect(writeEdnOp(assign)).toContain(
      ':f :assign, :value ["a-0"], :seek-to-beginning? true, :final? true}',
    );
    const moved = op({ f: "poll", type: "info", rebalanceLog: [["a-0"]], error: "timeout" });
    expect(writeEdnOp(moved)).toContain(':rebalance-log [{:keys ["a-0"]}], :error "timeout"}');
    expect(writeEdnOp(op({ f: "crash" }))).toContain(":value nil");
    expect(writeEdnHistory([op({}), op({})]).split("\n").length).toBe(3);
  });

  it("reads the crash and debug ops from the final phase of a Jepsen test", () => {
    const lines = [
      "#jepsen.history.Op{:index 0, :time 5104531, :type :invoke, :process 4, :f :txn, :value [[:send 0 1] [:poll]]}",
      "#jepsen.history.Op{:index 1, :time 9104531, :type :ok, :process 4, :f :txn, :value [[:send 0 [0 1]] [:poll {0 [[0 1]]}]]}",
      "#jepsen.history.Op{:index 2, :time 9304531, :type :info, :process :nemesis, :f :start-partition, :value :majority}",
      "#jepsen.history.Op{:index 3, :time 9404531, :type :invoke, :process 4, :f :crash, :value nil, :final? true}",
      "#jepsen.history.Op{:index 4, :time 9504531, :type :info, :process 4, :f :crash, :value nil, :final? true}",
      "#jepsen.history.Op{:index 5, :time 9604531, :type :invoke, :process 9, :f :debug-topic-partitions, :value [0 1 2], :final? true}",
      "#jepsen.history.Op{:index 6, :time 9704531, :type :ok, :process 9, :f :debug-topic-partitions, :value {0 {:leader 1}}, :final? true}",
    ];
    const ops = readEdnList(`[${lines.join("\n")}]`);
    expect(ops.map(({ f }) => f)).toEqual([
      "txn",
      "txn",
      "crash",
      "crash",
      "debug-topic-partitions",
      "debug-topic-partitions",
    ]);
    expect(ops.at(-2)).toMatchObject({ process: 9, value: [], final: true });
  });

  it("round-trips the isolation level and merges the steps of a transaction", () => {
    const polled = op({ f: "poll", isolation: "read_uncommitted" });
    expect(readEdnList(`[${writeEdnOp(polled)}]`)).toEqual([polled]);
    const step = (index: number, rest: string) =>
      `{:index ${index}, :process 1, :type :ok, :time 12000, :transaction "t-1", ${rest}}`;
    const steps = [
      step(0, ':f :send, :value [[:send 3 [4 "a"]]]'),
      step(1, ":f :poll, :value [[:poll {0 [[7 8]]}]]"),
      step(2, ":f :commit, :value nil"),
    ];
    expect(readEdnList(`[${steps.join("\n")}]`)).toEqual([
      {
        ...{ index: 2, process: 1, type: "ok", f: "txn", time: 12 },
        value: [
          { f: "send", key: "3", value: "a", offset: 4 },
          { f: "poll", records: [{ key: "0", offset: 7, value: "8" }] },
        ],
      },
    ]);
  });
});
