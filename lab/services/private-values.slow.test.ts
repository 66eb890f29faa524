/**
 * A service sends made-up values through each of its channels. No file may have them, and a replay must tell
 * the bug from its fix after they have all changed.
 */
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { packageRoot } from "../../src/campaign/library.ts";
import { withUnpacked } from "../../src/cli/testing/unpacked.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const SHAPES = [
  /^canary-[a-z]{4}$/,
  /^canary[A-Z]{3}[a-z]{6}$/,
  /^canary[0-9]{2}[a-f0-9]{12}$/,
  /^canary[a-z]{3}@corp\.example$/,
  /^canary [a-z]{3}[!(*~é]{2}$/,
  /^canary_[a-zA-Z]{70}$/,
  /^https:\/\/hooks\.example\/in\/canary-[a-z]{5}$/,
  /^https:\/\/hooks\.example:443\/canary[0-9]{12}\?k=canary\.[a-z]{3}$/,
];
const NAMES = fc.sample(fc.stringMatching(/^[A-Z]{4}_(ID|KEY|NAME|[0-9]{2})$/), {
  seed: 1,
  numRuns: SHAPES.length,
});
const valuesOf = (seed: number): string[] =>
  SHAPES.flatMap((shape) => fc.sample(fc.stringMatching(shape), { seed, numRuns: 1 }));

function setValues(values: readonly string[]): void {
  const environment = ["TOPIC=shipping-labels", ...NAMES.map((name, i) => `${name}=${values[i]}`)];
  folder.write("compose.yaml", JSON.stringify({ services: { shop: { environment } } }));
}

/** Unless it awaits its work, it commits an offset too early. */
const service = (wait: "await" | ""): string => `import { Kafka } from "kafkajs";
const values = ${JSON.stringify(NAMES)}.map((name) => process.env[name]);
for (const value of values) console.log(value, { value }, Buffer.from(value), Buffer.from("key: " + value));
const all = values.join();
const kafka = new Kafka({ clientId: all, brokers: ["kafka:9092"], logLevel: 0 });
const consumer = kafka.consumer({ groupId: all, sessionTimeout: 6000 });
const [producer, transactional] = [kafka.producer(), kafka.producer({ transactionalId: all })];
await Promise.all([producer.connect(), transactional.connect()]);
const transaction = await transactional.transaction();
await transaction.send({ topic: "starts", messages: [{ key: all, value: all }] });
await transaction.commit();
async function ship(id) {
  await new Promise((done) => setTimeout(done, 400));
  const body = JSON.stringify({ [values[0]]: { id }, type: values[1], values });
  await Promise.all(values.map((value, i) => {
    const url = value.startsWith("https:") ? value : \`https://hooks.example/\${"abcdef"[i]}/\${value}/\${id}?\${new URLSearchParams({ value })}\`;
    return fetch(url, { method: "POST", body, headers: { "idempotency-key": id, from: encodeURIComponent(value) } });
  }));
  await producer.send({ topic: process.env.TOPIC, messages: [{ key: id, value: body, headers: { [values[0]]: all } }] });
}
await consumer.subscribe({ topic: "orders", fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => { ${wait} ship(String(message.key)); } });
const { groupId, members } = await consumer.describeGroup();
if (groupId !== all || !members.every((one) => one.clientId === all && one.memberId.startsWith(all))) process.exit(3);`;

/** A check compares what it reads with the values that its author knows. */
const CHECK = `export default (topics, { calls }) => {
  for (const text of [topics["shipping-labels"][0].value, calls[0].body])
    if (/secret/.test((typeof text === "string" ? JSON.parse(text) : text).values[3])) throw new Error("masked");
};`;

const env = [...NAMES, "TOPIC"].map((name) => [
  name,
  `{{secret ${folder.path}/compose.yaml#shop/${name}}}`,
]);
const SCENARIO = {
  name: "shop",
  description: "Passes its environment on.",
  duration: "5s",
  apps: [{ name: "shop", module: join(folder.path, "shop.mjs"), env: Object.fromEntries(env) }],
  topics: ["orders", "starts", "shipping-labels"].map((name) => ({ name, partitions: 1 })),
  producers: [{ topics: ["orders"], rate: 3, key: "{{uuid}}", value: "{{id}}" }],
  http: { answers: { "ANY https://hooks.example/*": "200 {}" } },
  faults: [{ kill: "shop1", at: "3s", for: "1s" }],
  effects: "learn",
  checks: [join(folder.path, "unmasked.mjs")],
};

const trial = (line: string) => folder.trial(...line.split(" "));
const read = (path: string): string => readFileSync(join(folder.path, path), "utf8");
let printed = "";

beforeAll(async () => {
  symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
  mkdirSync(join(folder.path, "out"));
  folder.write("package.json", "{}");
  folder.write("shop.mjs", service(""));
  folder.write("unmasked.mjs", CHECK);
  folder.write("shop.yaml", JSON.stringify(SCENARIO));
  setValues(valuesOf(1));
  const { code, out, err } = await trial(
    "run shop.yaml --seed 1 --out out/f.json --history out/h.ndjson --junit out/j.xml --log full --json",
  );
  expect(code, out.slice(0, 1500) || err).toBe(1);
  printed = out + err;
});

test("no output has a value, and the topic keeps its name", async () => {
  expect((await trial("view out/f.json --out out/r.html")).code).toBe(0);
  const files = readdirSync(join(folder.path, "out")).map((name) => read(`out/${name}`));
  const leaks = [printed, ...files].flatMap(
    (text) => withUnpacked(text).match(/(canary|63 61 6e 61 72 79).{0,80}/)?.[0] ?? [],
  );
  expect(leaks).toEqual([]);
  expect(read("out/j.xml")).toContain("topic shipping-labels");
});

const hooks = ["https://hooks.example/one?a=1", "https://hooks.example/two"];
test.each([
  ["other shapes", [...valuesOf(2).slice(0, 6).reverse(), ...valuesOf(2).slice(6).reverse()]],
  ["placeholders", ["x", "dummy", "dummy", "12", "change-me", "change-me", ...hooks]],
])("with %s as values, the bug fails and its fix passes", async (_, values) => {
  setValues(values);
  folder.write("unmasked.mjs", "export default () => {};");
  folder.write("shop.mjs", service(""));
  expect((await trial("replay out/f.json")).out).toContain("never reached");
  folder.write("shop.mjs", service("await"));
  const { code, out, err } = await trial("replay out/f.json --variations 0");
  expect(code, out + err).toBe(0);
});

test("rules and checks that spell a value out still apply", async () => {
  const values = valuesOf(1);
  setValues(values);
  folder.write("unmasked.mjs", CHECK);
  folder.write("shop.mjs", service("await"));
  const place = `POST ${values[6]}`;
  const effects = {
    ids: {
      "topic orders": ["key"],
      "topic shipping-labels": ["key"],
      [place]: [`body.${values[0]}.id`],
    },
    flows: [{ input: "topic orders", causes: { [place]: 1 } }],
  };
  folder.write("written.yaml", JSON.stringify({ ...SCENARIO, effects }));
  const { code, out } = await trial("run written.yaml --seed 1");
  expect(code, out).toBe(0);
});
