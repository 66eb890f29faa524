/** Tests `trial run` and `trial campaign` on a project's folder, with no scenario. */
import { mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { parse } from "yaml";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { packageRoot } from "../../../src/campaign/library.ts";
import { lineupOf } from "../infer/lineup.ts";
import { ProjectFiles } from "../infer/project-files.ts";
import { surveyOf } from "../infer/survey.ts";
import { SMALL_CLUSTER } from "../testing/small-cluster.ts";

const folder = new TestFolder();
const elsewhere = new TestFolder();
afterAll(() => {
  elsewhere.remove();
  folder.remove();
  vi.unstubAllEnvs();
});

const KAFKA =
  'const kafka = new (require("kafkajs").Kafka)({ brokers: [process.env.BROKER], logLevel: 0 });';
/** Responds before the record is written, unless WAITS is set. */
const API = `${KAFKA}
const producer = kafka.producer();
const server = require("node:http").createServer(async (request, response) => {
  let value = "";
  for await (const part of request) value += part;
  if (request.url !== "/orders") return response.writeHead(404).end();
  const sent = new Promise((done) => setTimeout(done, 400)).then(() => producer.send({ topic: "orders", messages: [{ value }] }));
  if (process.env.WAITS === "yes") await sent;
  response.writeHead(202).end();
});
producer.connect().then(() => server.listen(3000));`;
const BILLING = `${KAFKA}
const consumer = kafka.consumer({ groupId: "billing" });
consumer.subscribe({ topic: "orders", fromBeginning: true }).then(() =>
  consumer.run({ eachMessage: async ({ message }) => console.log("billed " + message.value) }));`;

/** The start of a scenario with a short load on a small cluster. */
const BRIEF = `duration: 6s\ncluster: ${JSON.stringify(SMALL_CLUSTER)}\neffects: learn\n`;

function shop(waits: string): void {
  const service = `{ build: ., environment: { BROKER: "kafka:29092", WAITS: "${waits}" } }`;
  folder.write("compose.yaml", `services:\n  api: ${service}\n  billing: ${service}\n`);
}

beforeAll(() => {
  vi.stubEnv("XDG_CACHE_HOME", join(folder.path, ".cache"));
  symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
  folder.write("package.json", '{ "dependencies": { "kafkajs": "2" } }');
  folder.write(
    "README.md",
    `curl localhost:3000/gone -d '{}'\ncurl localhost:3000/orders -d '{"id": 1, "cents": 5}'`,
  );
  folder.write("api.js", API);
  folder.write("billing.js", BILLING);
});

test("a service that responds before it has written loses an order", async () => {
  shop("no");
  const { code, out } = await folder.trial(
    "campaign",
    ".",
    "--seeds",
    "1..10",
    "--bail",
    "1",
    "--workers",
    "0",
  );
  expect(out.replace(/\s+/g, " ")).toMatch(
    /effect-missing.* POST \/orders \(\d+\) at \S+ got status 202, but never reached topic orders/,
  );
  expect(code).toBe(1);
});

test("the fixed service passes, and --write saves a scenario that gives the same trial", async () => {
  shop("yes");
  const inferred = await folder.trial("run", ".", "--seed", "1", "--write", "--json");
  const { status, headline, fingerprint, coverage } = JSON.parse(inferred.out);
  expect(status).toBe("passed");
  expect(coverage.evaluated).toEqual(
    expect.arrayContaining(["effect-missing", "consumer-stopped"]),
  );
  const text = readFileSync(join(folder.path, "trial.yaml"), "utf8");
  expect(headline).toMatch(
    /^\d+ requests to POST \/orders, each followed to topic orders and output of billing; \d+ faults? hit/,
  );
  expect(text).toContain("effects: learn");
  expect(text).not.toContain("/gone");
  expect(
    JSON.parse(
      (await elsewhere.trial("run", join(folder.path, "trial.yaml"), "--seed", "1", "--json")).out,
    ),
  ).toMatchObject({ fingerprint });
  expect((await folder.trial("run", ".", "--write")).err).toContain("trial.yaml exists");

  const progress = vi.spyOn(process.stderr, "write");
  folder.write("trial.yaml", text.replace("after: 4s", "after: 5s"));
  const edited = JSON.parse((await folder.trial("run", ".", "--seed", "1", "--json")).out);
  expect(edited.fingerprint).not.toBe(fingerprint);
  expect(progress.mock.calls.join()).not.toContain("starting the applications");
  progress.mockRestore();
});

test("the advice of one run leads to a verdict, and what cannot run is named", async () => {
  rmSync(join(folder.path, "trial.yaml"), { force: true });
  rmSync(join(folder.path, "api.js"));
  folder.write("compose.yaml", "services: { cdc: { image: debezium/connect } }");
  folder.write("billing.js", `if (!process.env.REGION) throw new Error("no region");\n${BILLING}`);
  expect((await folder.trial("init")).out).toMatch(/No value +REGION/);
  const first = JSON.parse((await folder.trial("run", ".", "--seed", "1", "--json")).out);
  expect(first.why).toMatch(/cannot start: Error: no region \(at \S*billing.js:1\)/);

  const text = readFileSync(join(folder.path, "trial.yaml"), "utf8");
  folder.write("trial.yaml", text.replace("duration: 30s", "duration: soon"));
  expect((await folder.trial("run", ".")).err).toMatch(/trial.yaml:\d\d?: duration/);

  const broken = "  - { module: ./broken.js }\n  - { module: ./menu.js }\n";
  folder.write("menu.js", 'setInterval(() => console.log("Choose\\n".repeat(1000)), 1);');
  folder.write("broken.js", 'throw new Error("out of order");');
  folder.write(
    "trial.yaml",
    text
      .replace('# REGION: ""', "REGION: eu")
      .replace("apps:\n", `$&${broken}`)
      .replace("30s", "10s"),
  );
  const { status, trialStatus, untested, limits } = JSON.parse(
    (await folder.trial("run", ".", "--seed", "1", "--json")).out,
  );
  expect([status, trialStatus]).toEqual(["inconclusive", "passed"]);
  expect(untested.map(({ name }) => name).sort()).toEqual([
    "application broken",
    "application menu",
  ]);
  expect(limits).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^Not covered: Debezium/),
      expect.stringMatching(/^Not covered: menu, because .*without end/),
      expect.stringMatching(/^Not covered: broken, because .*out of order/),
    ]),
  );
});

test("a cached scenario gives the same trial, and lasts until the settings or the built code change", async () => {
  const progress = vi.spyOn(process.stderr, "write");
  const run = async (broker: string) => {
    const app = `{ module: dist/main.js, env: { BROKER: "${broker}" } }`;
    folder.write("trial.yaml", `${BRIEF}apps: [${app}]\n`);
    progress.mockClear();
    const { out } = await folder.trial("run", ".", "--seed", "1", "--json");
    const { headline, fingerprint } = JSON.parse(out);
    return { headline, fingerprint, isInferred: /learning/.test(progress.mock.calls.join()) };
  };
  mkdirSync(join(folder.path, "dist"));
  folder.write("dist/main.js", 'require("./billing.js");');
  folder.write("dist/billing.js", BILLING);
  const first = await run("kafka:9092");
  expect(first).toMatchObject({ isInferred: true, headline: expect.stringContaining("orders") });
  expect(await run("kafka:29092")).toMatchObject({ isInferred: true });
  expect(await run("kafka:9092")).toEqual({ ...first, isInferred: false });

  folder.write("dist/billing.js", BILLING.replace('"orders"', '"refunds"'));
  expect((await run("kafka:9092")).headline).toContain("refunds");
  progress.mockRestore();
});

test("a topic that only a script names is added", async () => {
  folder.write("topics.sh", "kafka-topics.sh --create --topic invoices --partitions 2");
  // Like some clients, it lists the topics and never asks for the one that it needs.
  const check = `const admin = kafka.admin();
admin.connect().then(() => admin.listTopics()).then((names) => {
  if (!names.includes("invoices")) throw new Error("Unknown Topic Or Partition");
});`;
  folder.write("billing.js", `${BILLING}\n${check}`);
  const app = '{ module: billing.js, env: { BROKER: "kafka:9092" } }';
  folder.write("trial.yaml", `${BRIEF}apps: [${app}]\n`);
  const run = async () => JSON.parse((await folder.trial("run", ".", "--seed", "1", "--json")).out);
  expect((await run()).status).toBe("passed");

  rmSync(join(folder.path, "topics.sh"));
  expect((await run()).why).toContain("topics: [{ name: ... }]");
});

/** Runs these programs, each as an application, in a project of their own. */
async function runPrograms(programs, fields = "") {
  const project = new TestFolder();
  symlinkSync(join(packageRoot(), "node_modules"), join(project.path, "node_modules"));
  project.write("package.json", '{ "dependencies": { "kafkajs": "2" } }');
  for (const [name, text] of Object.entries(programs)) project.write(`${name}.js`, text);
  const apps = Object.keys(programs).map(
    (name) => `{ module: ${name}.js, env: { BROKER: "kafka:9092" } }`,
  );
  project.write("trial.yaml", `${BRIEF}apps: [${apps}]\n${fields}`);
  const { out } = await project.trial("run", ".", "--seed", "1", "--json");
  const screen = fields.includes("kill")
    ? (await project.trial("run", ".", "--seed", "1")).out
    : "";
  project.remove();
  return { ...JSON.parse(out), screen };
}

const PRODUCERS = `producers: [{ topics: [orders], value: '{"id":"{{id}}"}' }]\n`;

test.each([
  [
    "while it starts is a limit",
    1000,
    "passed",
    /needed a restart before it was ready.*table exists/,
  ],
  ["under load is a gap", 12_000, "inconclusive", /fails without any fault.*table exists/],
])("a single failure %s", async (_, delay, expected, message) => {
  const billing = `${BILLING}
    const fs = require("node:fs");
    if (!fs.existsSync("failed"))
      setTimeout(() => { fs.writeFileSync("failed", ""); throw new Error("table exists"); }, ${delay});`;
  const { status, why, limits } = await runPrograms({ billing }, `${PRODUCERS}faults: []`);
  expect([status, `${why} ${limits}`]).toEqual([expected, expect.stringMatching(message)]);
});

test("generated records do not hide a server whose sends fail", async () => {
  const api = API.replace(/const sent = .*/, 'console.log("Error sending to Kafka: no topic");');
  const requests = 'http: { requests: [{ post: /orders, body: { id: "{{id}}" }, rate: 2 }] }\n';
  for (const fields of [requests, requests + PRODUCERS]) {
    const { why } = await runPrograms({ api, billing: BILLING }, fields);
    expect(why).toMatch(/api prints an error for each input.*Error sending to Kafka/);
  }
});

test("a producer that writes nothing is named, and faults after its exit do not count", async () => {
  const programs = { billing: BILLING, shop: 'console.error("failed to flush 1 record");' };
  expect((await runPrograms(programs)).why).toMatch(
    /shop neither writes.*failed to flush.*producers: /,
  );

  const faults = "faults: [{ kill: shop1, at: 4s, for: 1m }]";
  const { headline, limits, screen } = await runPrograms(programs, PRODUCERS + faults);
  expect(headline).toContain("no fault hit");
  expect(limits).toContainEqual(expect.stringMatching(/^Not covered: .* of shop/));
  expect(screen).toMatch(/kill shop1 for 1m, healed at/);
});

test("an input that fans out is followed, and so is each of its records", async () => {
  const dispatcher = (skip) => `${KAFKA}
const [consumer, producer] = [kafka.consumer({ groupId: "dispatcher" }), kafka.producer()];
producer.connect().then(() => consumer.subscribe({ topic: "offers", fromBeginning: true })).then(() =>
  consumer.run({ eachMessage: async ({ message }) => {
    if (${skip}) return;
    const mail = () => ({ value: JSON.stringify({ mail: crypto.randomUUID(), offer: JSON.parse(message.value).id }) });
    await producer.send({ topic: "orders", messages: Array.from({ length: 6 }, mail) });
  } }));`;
  const SKIP = "message.offset % 3 === 2";
  const run = (skip, billing = BILLING) =>
    runPrograms(
      { dispatcher: dispatcher(skip), billing },
      `${PRODUCERS.replace("orders", "offers")}faults: []`,
    );
  expect((await run(false)).headline).toMatch(
    /records in topic offers, each followed to topic orders/,
  );
  const skipped = await run(SKIP);
  expect(String(skipped.limits)).not.toContain("more than once");
  expect(skipped.violations[0].observed).toMatch(/topic offers .* never reached/);
  const skipping = BILLING.replace("console.log", `${SKIP} || console.log`);
  expect((await run(false, skipping)).violations[0].observed).toMatch(
    /topic orders .* never reached output/,
  );
});

test("a built service that no input reaches, or whose program is unknown, is named", async () => {
  const project = new TestFolder();
  symlinkSync(join(packageRoot(), "node_modules"), join(project.path, "node_modules"));
  mkdirSync(join(project.path, "web"));
  project.write("package.json", '{ "dependencies": { "kafkajs": "2" } }');
  project.write("billing.js", BILLING);
  project.write("web/pages.js", 'require("node:http").createServer().listen(80);');
  project.write(
    "compose.yaml",
    "services: { billing: { build: . }, web: { build: web, command: node pages.js }, proxy: { build: proxy } }",
  );
  project.write("trial.yaml", `${BRIEF}faults: []`);
  const { status, why, limits } = JSON.parse(
    (await project.trial("run", ".", "--seed", "1", "--json")).out,
  );
  project.remove();
  expect(status, why).toBe("passed");
  expect(limits.join()).toMatch(
    /Not covered: proxy, which Compose builds.*Not covered: web, because no input/,
  );
});

test("a command needs no module", async () => {
  folder.write("trial.yaml", "effects: learn\napps: [{ command: [./migrate] }]\n");
  const saved = parse(readFileSync(join(folder.path, "trial.yaml"), "utf8"));
  const [{ entry }] = lineupOf(surveyOf(new ProjectFiles(folder.path)), saved, () => {});
  expect(entry.module).toBe(".");
});

test("a Go program is built wherever its command starts", () => {
  const project = new TestFolder();
  project.write("go.mod", "module shop\n");
  project.write(
    "main.go",
    'package main\nimport "github.com/twmb/franz-go/pkg/kgo"\nfunc main() {}\n',
  );
  const apps = [{ module: "./config", command: ["sh", "-c", "exec ../.trial/bin/main"] }];
  const progress = vi.fn();
  lineupOf(surveyOf(new ProjectFiles(project.path)), { apps }, progress);
  project.remove();
  expect(progress).toHaveBeenCalledWith(expect.stringContaining("go build"));
});

test("a backend may listen on 9099, and a producer that waits for input is left out", async () => {
  const backend =
    'require("node:http").createServer((_, response) => response.end("ok")).listen(9099);';
  const billing = BILLING.replace(
    'console.log("billed " + message.value)',
    'fetch("http://localhost:9099/").then((one) => one.text()).then(() => producer.send({ topic: "bills", messages: [message] }))',
  );
  const { followed, untested, limits } = await runPrograms({
    backend,
    billing: `${billing}\nconst producer = kafka.producer(); producer.connect();`,
    prompt: "setInterval(() => {}, 1000);",
  });
  expect(JSON.stringify(followed)).toContain("topic bills");
  expect(untested).toMatchObject([{ reason: "prompt is in apps, but was left out of the trial" }]);
  expect(limits).toContain("Not covered: prompt, because it never sent or read a record");
});

test("init keeps the files of another kind in its own folder, even through a link", async () => {
  const project = new TestFolder();
  onTestFinished(() => project.remove());
  const manifest = '{ "dependencies": { "kafkajs": "2" }, "main": "billing.js" }';
  const read = (path) => readFileSync(join(project.path, path), "utf8");
  project.write("package.json", manifest);
  project.write("billing.js", BILLING);
  const schema = join(project.path, ".trial/scenario.schema.json");
  mkdirSync(join(project.path, ".trial"));
  project.write(".trial/.gitignore", "mine");
  symlinkSync("../package.json", schema);
  expect(await project.trial("init")).toMatchObject({
    code: 64,
    err: expect.stringContaining("is not the JSON Schema"),
  });
  rmSync(schema);
  for (const _ of ["first", "again"]) {
    expect((await project.trial("init")).code).toBe(0);
    rmSync(join(project.path, "trial.yaml"));
  }
  expect([read("package.json"), read(".trial/.gitignore")]).toEqual([manifest, "mine"]);
});
