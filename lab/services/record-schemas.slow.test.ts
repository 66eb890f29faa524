/** Avro and Protobuf through the registry. The expected bytes follow from the formats' specifications. */
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { temporaryFolder } from "../../extensions/runtime/temporary-folder.ts";
import { runScenario } from "../../extensions/services/databases/testing/scenarios.ts";
import { SCHEMA_FORMATS } from "../../extensions/services/schemas/formats.ts";
import { packageRoot } from "../../src/campaign/library.ts";

const folder = temporaryFolder("schemas");
symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
afterAll(folder.remove);

function write(name: string, text: string): string {
  writeFileSync(join(folder.path, name), text);
  return join(folder.path, name);
}

const hex = (bytes: string) => Buffer.from(bytes, "latin1").toString("hex");
const codecOf = (path: string) => SCHEMA_FORMATS.codec(SCHEMA_FORMATS.read(path));
const ORDER = write(
  "order.avsc",
  JSON.stringify({
    type: "record",
    name: "Order",
    fields: [
      { name: "id", type: "string" },
      { name: "cents", type: { type: "long" } },
      { name: "note", type: ["null", "string"], default: null },
    ],
  }),
);

test("Avro has plain unions, exact longs and defaults", () => {
  const { encode, decode } = codecOf(ORDER);
  expect(hex(encode({ id: "a", cents: "64", note: "é" }))).toBe("026180010204c3a9");
  expect(decode(`\0\xfe${"\xff".repeat(8)}\x01\x02\x02b`)).toEqual({
    id: "",
    cents: "9223372036854775807",
    note: "b",
  });
  expect(() => encode({ id: "a" })).toThrow("expected long for Order.cents");
  expect(() => encode({ id: "a", cents: 1, nte: "" })).toThrow("Order has no field nte");
});

test("Protobuf has message indexes and imports, as text or as a descriptor", () => {
  write("money.proto", 'syntax = "proto3"; package shop; message Money { int32 cents = 1; }');
  const path = write(
    "shop.proto",
    `syntax = "proto3"; package shop; import "money.proto";
    message Ping { string id = 1; } message Order { Money unit_price = 1; bool paid = 2; }`,
  );
  const codec = codecOf(path);
  expect(hex(codec.encode({ id: "a" }))).toBe("000a0161");
  const bytes = codec.encode({ unit_price: { cents: 150 } }, "Order");
  expect(hex(bytes)).toBe("02020a03089601");
  const other = SCHEMA_FORMATS.codec({ ...SCHEMA_FORMATS.read(path), schema: codec.serialized() });
  for (const { decode } of [codec, other])
    expect(decode(bytes)).toEqual({ unit_price: { cents: 150 }, paid: false });
  expect(() => codec.encode({ di: "a" })).toThrow("di");
});

const SERVICE = write(
  "shop.cjs",
  `const kafka = new (require("kafkajs").Kafka)({ brokers: ["b1:9092"], logLevel: 0 });
  const [consumer, producer] = [kafka.consumer({ groupId: "g", sessionTimeout: 6000 }), kafka.producer()];
  let total = 0;
  (async () => {
    const { schema } = await (await fetch("http://registry:8081/subjects/orders-value/versions/latest")).json();
    const type = require("avsc").Type.forSchema(JSON.parse(schema));
    await producer.connect(); await consumer.subscribe({ topic: "orders", fromBeginning: true });
    await consumer.run({ eachMessage: ({ message: { value } }) => {
      const { id, cents } = type.fromBuffer(value.subarray(5));
      const data = type.toBuffer({ id, cents: total += cents, note: process.env.API_KEY });
      return producer.send({ topic: "totals", messages: [{ value: Buffer.concat([value.subarray(0, 5), data]) }] });
    } });
  })();`,
);

const run = (fields: object, value: object = { id: "{{id}}", cents: 100 }) =>
  runScenario(
    {
      topics: [{ name: "orders" }, { name: "totals" }],
      apps: [{ module: SERVICE, idle: "5s", envFile: write("key.env", "API_KEY=k3yQ81zzPw") }],
      producers: [{ topics: ["orders"], rate: 2, value, valueSchema: "./order.avsc" }],
      http: { schemaRegistry: 8081 },
      ...fields,
    },
    "1",
    folder.path,
  );

test("effects and checks see the fields of a service's records", () => {
  const check = write(
    "last.cjs",
    "module.exports = ({ totals }) => console.log(JSON.stringify(totals.at(-1).decoded.value))",
  );
  const { status, why, scenario, printed } = run({ effects: "learn", checks: [check] });
  expect(status, why).toBe("passed");
  expect(scenario.effects.ids["topic totals"]).toEqual(["value.id"]);
  expect(JSON.parse(printed.at(-1))).toMatchObject({ cents: 600, note: "[secret API_KEY]" });
});

test("rules that name IDs in the undecoded text still follow them", () => {
  const ids = { "topic orders": ["value"], "topic totals": ["value"] };
  const flows = [{ input: "topic orders", causes: { "topic totals": 1 } }];
  expect(run({ effects: { ids, flows } }).followed.inputs).toMatchObject([{ count: 6 }]);
});

test("a value that does not fit its schema is an error in the scenario", () => {
  expect(() => run({}, { id: "{{id}}", cents: "many" })).toThrow(
    /producers\[0\].value.*Order.cents/,
  );
});
