import { describe, expect, it } from "vitest";
import { readSettingsFile } from "../settings-file.ts";

const replica = (partition: string, size: unknown, isFuture = false) => ({
  partition,
  size,
  offsetLag: 0,
  isFuture,
});
const broker = (id: number, partitions: object[], error: string | null = null) => ({
  broker: id,
  logDirs: [{ logDir: "/var/lib/kafka", error, partitions }],
});

const BROKERS = [
  broker(1, [
    replica("orders-0", 5e9),
    replica("orders-1", 3e9),
    replica("__consumer_offsets-7", 900),
  ]),
  broker(2, [
    replica("orders-0", 1e9),
    replica("orders-1", 9e9, true),
    replica("page-views-2-0", 70),
  ]),
];
const JSON_LINE = JSON.stringify({ version: 1, brokers: BROKERS });
const PROGRESS =
  "Querying brokers for log directories information\nReceived log directory information from brokers 1,2\n";

function read(text: string, file = "log-dirs.txt") {
  const { assignments, notes } = readSettingsFile(text, file, null, {}, { isDeployed: true });
  const partitions = [...assignments].flatMap(([topic, states]) =>
    states.map(({ partition, replicas, size }) => `${topic}-${partition} on ${replicas}: ${size}`),
  );
  return { partitions, warnings: notes.flatMap(({ warning }) => warning ?? []).join("\n") };
}

describe("the output of kafka-log-dirs", () => {
  it.each([
    ["as it is printed", `${PROGRESS}${JSON_LINE}\n`, "log-dirs.txt"],
    ["in a file that is named like JSON", `${PROGRESS}${JSON_LINE}\n`, "log-dirs.json"],
    ["after jq", JSON.stringify({ brokers: BROKERS, version: 1 }, null, 2), "log-dirs.json"],
    [
      "with a prompt and a logger's lines",
      `$ kafka-log-dirs --describe\r\n[main] INFO {x}\r\n${JSON_LINE}\r\n$ `,
      "out",
    ],
    ["wrapped by a terminal", PROGRESS + JSON_LINE.replace(/.{80}/g, "$&\n"), "log-dirs.txt"],
    [
      "for one broker at a time",
      BROKERS.map((one) => PROGRESS + JSON.stringify({ version: 1, brokers: [one] })).join("\n"),
      "log-dirs.txt",
    ],
  ])("gives each partition its brokers and its largest replica %s", (_, text, file) => {
    expect(read(text, file).partitions).toEqual([
      "orders-0 on 1,2: 5000000000",
      "orders-1 on 1: 3000000000",
      "__consumer_offsets-7 on 1: 900",
      "page-views-2-0 on 2: 70",
    ]);
  });

  it("warns of offline directories", () => {
    const brokers = [broker(1, [replica("orders-2", 10)]), broker(2, [], "KafkaStorageException")];
    const { warnings } = read(JSON.stringify({ version: 1, brokers }));
    expect(warnings).toContain("/var/lib/kafka of broker 2 is offline");
  });

  it.each([
    [PROGRESS + JSON_LINE.slice(0, 200), /log-dirs.txt:3: .*cut off/],
    [PROGRESS, /expected the whole output/],
    [JSON.stringify({ brokers: [broker(1, [])] }), /lists no partitions/],
    [JSON.stringify({ brokers: [broker(1, [replica("orders-99999999", 1)])] }), /below 10000/],
    [
      JSON.stringify({ brokers: [broker(1, [replica("orders-0", "5 GB")])] }),
      /:1: brokers\[0\].logDirs\[0\].partitions\[0\].size: expected a whole number of bytes/,
    ],
  ])("is rejected if it is incomplete or edited (%#)", (text, message) => {
    expect(() => read(text)).toThrow(message);
  });
});
