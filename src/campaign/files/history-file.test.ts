/** Tests reading histories from other tools, and text in the encodings that editors use. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { writeEdnHistory } from "../../observe/history/edn.ts";
import { type Op, writeHistory } from "../../observe/history/history.ts";
import { readHistoryFiles } from "./history-file.ts";
import { decodeText } from "./text-file.ts";

const folder = mkdtempSync(join(tmpdir(), "history-"));
afterAll(() => rmSync(folder, { recursive: true }));

function read(...contents: (string | Uint8Array)[]): Op[] {
  const files = contents.map((content, i) => {
    writeFileSync(join(folder, `${i}.txt`), content);
    return `${i}.txt`;
  });
  return readHistoryFiles(files, folder);
}

const OPS: readonly Op[] = [
  {
    index: 0,
    process: 0,
    type: "invoke",
    f: "send",
    time: 1000,
    value: [{ f: "send", key: "7", value: "100", offset: null }],
  },
  {
    index: 1,
    process: 0,
    type: "ok",
    f: "send",
    time: 2000,
    value: [{ f: "send", key: "7", value: "100", offset: 0 }],
    acks: -1,
  },
  { index: 2, process: 1, type: "ok", f: "assign", time: 3000, value: [], keys: ["7", "8"] },
  {
    index: 4,
    process: 1,
    type: "ok",
    f: "poll",
    time: 6000,
    value: [{ f: "poll", records: [{ key: "7", offset: 0, value: "100" }] }],
    final: true,
  },
];

describe("histories", () => {
  test("a history survives a round trip through EDN", () => {
    expect(read(writeEdnHistory(OPS))).toEqual(OPS);
  });

  test("reads Jepsen's format: numbers, record tags, nemesis ops and an enclosing vector", () => {
    const text = `[#jepsen.history.Op{:index 0, :time 1000000, :process 0, :type :invoke, :f :txn, :value [[:send 7 100] [:poll]]}
      {:index 1, :time 1500000, :process :nemesis, :type :info, :f :start-partition, :value nil}
      {:index 2, :time 2000000, :process 0, :type :info, :f :txn, :value [[:send 7 [nil 100]] [:poll]], :error [:timeout "x"]}]`;
    const value = [
      { f: "send", key: "7", value: "100", offset: null },
      { f: "poll", records: [] },
    ];
    expect(read(text)).toEqual([
      { index: 0, process: 0, type: "invoke", f: "txn", time: 1000, value },
      { index: 2, process: 0, type: "info", f: "txn", time: 2000, value, error: '["timeout","x"]' },
    ]);
  });

  test("merges the logs of Kafka's verifiable clients", () => {
    const producer = `{"timestamp":10,"name":"startup_complete"}
{"timestamp":12,"name":"producer_send_success","key":null,"value":"0","topic":"t","partition":0,"offset":0}
{"timestamp":20,"name":"producer_send_error","key":null,"value":"1","topic":"t","partition":0,"message":"expired"}`;
    const consumer = `{"timestamp":11,"name":"partitions_assigned","partitions":[{"topic":"t","partition":0}]}
{"timestamp":15,"name":"record_data","key":null,"value":"0","topic":"t","partition":0,"offset":0}
{"timestamp":15,"name":"records_consumed","count":1,"partitions":[]}`;
    const ops = read(producer, consumer);
    expect(ops.map(({ index, process, type, f, time }) => [index, process, type, f, time])).toEqual(
      [
        [0, 1, "invoke", "assign", 11_000],
        [1, 1, "ok", "assign", 11_000],
        [2, 0, "ok", "send", 12_000],
        [3, 1, "invoke", "poll", 15_000],
        [4, 1, "ok", "poll", 15_000],
        [5, 0, "info", "send", 20_000],
      ],
    );
    const silent = '{"timestamp":15,"name":"records_consumed","count":1,"partitions":[]}';
    expect(() => read(silent)).toThrow("run kafka-verifiable-consumer with --verbose");
    expect(() => read(producer, writeHistory(OPS))).toThrow("1.txt: is a whole history");
  });

  test("numbers are read as strings, and a poll may omit its records", () => {
    const lines = `{"index":0,"process":0,"type":"ok","f":"txn","time":1,"value":[{"f":"send","key":7,"value":100},{"f":"poll"}]}`;
    expect(read(lines)[0]?.value).toEqual([
      { f: "send", key: "7", value: "100", offset: null },
      { f: "poll", records: [] },
    ]);
  });
});

describe("text", () => {
  const utf16 = (text: string, mark: boolean) =>
    Buffer.from((mark ? "\ufeff" : "") + text, "utf16le");

  test.each([
    ["UTF-8 with a mark", Buffer.from("\ufeffZürich")],
    ["UTF-16 with a mark", utf16("Zürich", true)],
    ["UTF-16, high bytes first", utf16("Zürich", true).swap16()],
  ])("%s", (_, bytes) => {
    expect(decodeText(bytes, "x")).toBe("Zürich");
  });

  test.each([
    [Buffer.from("a\nb\nZ\xfcrich", "latin1"), /^x:3: .* not valid UTF-8\. Save the file as UTF-8/],
    [utf16("a\r\nb\ud800c", true), /^x:2: .* not valid UTF-16LE/],
    [utf16("name: a", false), /^x:1: .* UTF-16 without a byte order mark/],
    [utf16("name: a", false).swap16(), /^x:1: .* UTF-16 without a byte order mark/],
  ])("a file that cannot be decoded is reported with its line (%#)", (bytes, message) => {
    expect(() => decodeText(bytes, "x")).toThrow(message);
  });

  test("a carriage return also ends the last line", () => {
    expect(decodeText(Buffer.from("a: 1\rb: 2\r"), "x")).toBe("a: 1\nb: 2\n");
  });

  test("a replacement character in a valid file is text", () => {
    expect(decodeText(Buffer.from("a\ufffd"), "x")).toBe("a\ufffd");
  });
});

test("no op is lost where several share a line, or carriage returns end the lines", () => {
  const edn = writeEdnHistory(OPS);
  expect(read(edn.replaceAll("\n", " "))).toEqual(read(edn));
  expect(read(writeHistory(OPS).replaceAll("\n", "\r"))).toEqual(OPS);
  for (const cut of [2, 9, 30]) expect(() => read(edn.slice(0, -cut))).toThrow(/line 4/);
});
