/** Services whose work is absent, partial or unseen do not pass, and a pass says what it rests on. */
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { headlineOf } from "../../../src/analysis/summary/headline.ts";
import { packageRoot } from "../../../src/campaign/library.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { brokenBy, parseFailOn } from "../../../src/trial/failure/conditions.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { isMissing } from "../databases/testing/scenarios.ts";
import { SMALL_CLUSTER } from "../testing/small-cluster.ts";

const folder = temporaryFolder("empty-pass");
symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
afterAll(folder.remove);
let written = 0;

const KAFKA =
  'const kafka = new (require("kafkajs").Kafka)({ brokers: ["b1:9092"], logLevel: 0 });';

function saved(source: string): string {
  const module = join(folder.path, `service${written++}.cjs`);
  writeFileSync(module, KAFKA + source);
  return module;
}

function run(source: string, fields: object) {
  const module = saved(source);
  const topics = [{ name: "jobs" }];
  const apps = [{ module, name: "worker" }];
  const base = { name: "x", description: "x", duration: "8s", topics, effects: "learn" };
  const text = JSON.stringify({ ...base, cluster: SMALL_CLUSTER, apps, ...fields });
  const scenario = resolveScenario(parseSource({ argument: "x", file: "x.yaml", text }), "1");
  const result = runTrial({ scenario, seed: "1" });
  return { ...result, headline: `${result.status}: ${headlineOf(result)} ${result.why ?? ""}` };
}

const consume = (work: string, fields = {}, setup = "") =>
  run(
    `${setup}; let n = 0; const consumer = kafka.consumer({ groupId: "g" });
    consumer.subscribe({ topic: "jobs", fromBeginning: true }).then(() => consumer.run({
      eachMessage: async ({ message }) => { const id = String(message.key); n++; ${work} } }));`,
    { producers: [{ rate: 2, key: "{{id}}", value: "{{id}}" }], ...fields },
  );

test.each([
  [
    'console.error("job " + id + " failed")',
    /^inconclusive: worker prints an error for each input/,
  ],
  [
    'console.log("got " + id); console.log("Error: no key")',
    /^inconclusive: worker prints an error/,
  ],
  ['console.log((n % 2 ? "paid " : "failed ") + id)', /^inconclusive: only some inputs/],
  ["", /^inconclusive: nothing that worker does with each record of jobs could be seen/],
  [
    'if (n % 2) console.log("did " + id)',
    /^violated: effect-missing: .* never reached output of worker/,
  ],
])(
  "a consumer that does `%s` does not pass",
  (work, headline) => {
    expect(consume(work).headline).toMatch(headline);
  },
  120_000,
);

test.for(["embedded", "real"])(
  "a write to %s Redis is followed, and must not add up twice",
  { timeout: 120_000 },
  (engine, { skip }) => {
    skip(engine === "real" && isMissing("redis"));
    const { headline, scenario } = consume(
      'await redis.incr("done:" + id)',
      { services: [{ redis: "latest", engine }] },
      'const redis = new (require("ioredis"))("redis://redis")',
    );
    expect(headline).toMatch(
      /^passed: \d+ records in topic jobs, each followed to Redis INCR done:\*; no fault hit/,
    );
    expect(scenario.effects.flows[0].atMost).toEqual({ "Redis INCR done:*": 1 });
  },
);

test("--fail-on counts the inputs that a service relays again after a crash", () => {
  const result = consume(
    'await producer.send({ topic: "done", messages: [{ key: id, value: id }] })',
    {
      topics: [{ name: "jobs" }, { name: "done" }],
      faults: [{ kill: "worker1", at: "6s", for: "1s" }],
    },
    `const producer = kafka.producer(); producer.connect(); const join = kafka.consumer.bind(kafka);
    kafka.consumer = (config) => { const own = join(config), run = own.run;
      return { ...own, run: (options) => run({ ...options, autoCommit: false }) }; }`,
  );
  const broken = (text) => brokenBy(parseFailOn(text), result);
  expect(broken("duplicate")).toMatch(/^\d+ inputs reached a topic more than once$/);
  expect([broken("reprocessed"), broken("reprocessed>100")]).toEqual([broken("duplicate"), null]);
});

test("faults hit the service and not the load, and a pass counts them", () => {
  const { plan, followed, status } = consume('console.log("did " + id)', {
    duration: "20s",
    nemesis: { kinds: ["pause"], clients: "only", intensity: "high", reactive: false },
  });
  expect(status).toBe("passed");
  expect(JSON.stringify(plan)).not.toContain('"p1"');
  expect(followed.faults).toBeGreaterThan(0);
}, 120_000);

test("requests log in once and use an ID from a response, and a refused step is no loss", () => {
  const { headline, http } = run(
    `const producer = kafka.producer();
    producer.connect().then(() => require("node:http").createServer(async ({ url, headers }, response) => {
      if (url === "/login") return response.end('{"session": {"token": "t"}}');
      if (headers.authorization !== "t") return response.writeHead(401).end();
      const id = url.split("/")[2] ?? require("node:crypto").randomUUID();
      await producer.send({ topic: url === "/carts" ? "jobs" : "paid", messages: [{ value: id }] });
      response.end(JSON.stringify({ id }));
    }).listen(80));`,
    {
      topics: [{ name: "jobs" }, { name: "paid" }],
      faults: [{ kill: "worker1", at: "4s", for: "1s" }],
      http: {
        requests: [
          { post: "/login", name: "login", once: true, rate: 4 },
          {
            post: "/carts",
            name: "cart",
            rate: 2,
            headers: { authorization: "{{from login.session.token}}" },
          },
          {
            post: "/carts/{{from cart.id}}",
            rate: 2,
            headers: { authorization: "{{from login.session.token}}" },
          },
        ],
      },
    },
  );
  expect(headline).toMatch(
    /^passed: \d+ requests to POST \/carts\/.*topic jobs and topic paid; 1 fault hit/,
  );
  expect(http.requests.filter(({ path }) => path === "/login")).toHaveLength(1);
}, 120_000);

test("requests that are followed only to a call, and not to their records, do not pass", () => {
  const { headline } = run(
    `const producer = kafka.producer();
    producer.connect().then(() => require("node:http").createServer(async ({ url }, response) => {
      await fetch("http://mail.example.com/send", { method: "POST", body: url });
      await producer.send({ topic: "jobs", messages: [{ value: "wake up" }] });
      response.end();
    }).listen(80));`,
    {
      http: {
        requests: [{ post: "/jobs/{{id}}", rate: 2 }],
        answers: { "ANY http://mail.example.com/*": "200 {}" },
      },
    },
  );
  expect(headline).toMatch(
    /^inconclusive: the records that worker writes to jobs could not be traced .* none of the inputs' IDs/,
  );
}, 120_000);

/** `work` may use `id` from the path, `send` and `response`. */
const serving = (work: string) => `const producer = kafka.producer();
  const send = (topic, value) => producer.send({ topic, messages: [{ value: JSON.stringify(value) }] });
  producer.connect().then(() => require("node:http").createServer(async ({ method, url }, response) => {
    const id = url.split("/")[2]; ${work}; response.end();
  }).listen(80));`;
const reading = (topic: string, work: string) => `{
  const consumer = kafka.consumer({ groupId: "${topic}" });
  consumer.subscribe({ topic: "${topic}", fromBeginning: true }).then(() => consumer.run({
    eachMessage: async ({ message }) => { const value = JSON.parse(message.value); ${work} } })); }`;
const POST = { post: "/jobs/{{id}}", rate: 2, to: "worker" };
const POSTS = { http: { requests: [POST] } };
const DATABASE = `const pool = new (require("pg").Pool)({ host: "postgres", user: "postgres" });`;
const INSERT = `await pool.query("create table if not exists job (id serial, note text)");
  const [row] = (await pool.query("insert into job (note) values ($1) returning id", [id])).rows;`;
const POSTGRES = { services: [{ postgres: "latest", engine: "embedded" }] };

test("a response that lists earlier inputs does not tie them together", () => {
  const { headline } = run(
    `const all = []; ${serving(`if (method === "GET") return response.end(JSON.stringify(all));
      await send("jobs", { key: "job " + id });
      all.unshift({ key: id, row: require("node:crypto").randomUUID() })`)}`,
    { http: { requests: [POST, { get: "/jobs", rate: 2 }] } },
  );
  expect(headline).toMatch(/^passed: 1\d requests to POST [^;]*followed to topic jobs; no fault/);
}, 120_000);

test("a record that is only the number of a row is followed", () => {
  const { headline } = run(DATABASE + serving(`${INSERT} await send("work", row.id)`), {
    ...POSTS,
    ...POSTGRES,
    topics: [{ name: "work" }],
  });
  expect(headline).toMatch(/^passed: .* each followed to topic work and table job;/);
}, 120_000);

test("a consumer's error is shown if it has no ID, and another service's rows do not hide it", () => {
  const failing = reading(
    "jobs",
    `await pool.query("insert into job (lost) values (1)").catch((error) => console.error(error));`,
  );
  const { headline } = run("", {
    ...POSTS,
    ...POSTGRES,
    apps: [
      { name: "worker", module: saved(DATABASE + serving(`${INSERT} await send("jobs", id)`)) },
      { name: "saver", module: saved(DATABASE + failing) },
    ],
  });
  expect(headline).toMatch(/^inconclusive: saver prints an error for each input.*column "lost"/);
  expect(headline).not.toMatch(/\{\{id|could be seen/);
}, 120_000);

test("a service's own records do not count as the work of its consumer", () => {
  const printing = reading("jobs", "if (message.offset % 3 < 2) console.log(value)");
  const { limits = [] } = run(serving('await send("jobs", id)') + printing, POSTS);
  expect(limits.join()).toMatch(
    /Not covered: what worker does with the records of jobs is not checked. It prints the IDs of 11 of 16/,
  );
}, 120_000);

test("a write to Redis that does not count is named", () => {
  const redis = 'const redis = new (require("ioredis"))("redis://redis");';
  const { limits = [] } = run(
    redis + serving('await send("jobs", id)') + reading("jobs", "await redis.set(value, 1)"),
    { ...POSTS, services: [{ redis: "latest", engine: "embedded" }] },
  );
  expect(limits.join()).toContain("is not checked. It sends the IDs of 16 of 16 to Redis");
}, 120_000);

test("inputs that are followed in part are not said to lack an ID", () => {
  const source = `const producer = kafka.producer();
    const send = () => producer.send({ topic: "jobs", messages: [{ value: JSON.stringify(require("node:crypto").randomUUID()) }] });
    producer.connect().then(() => setInterval(send, 300));`;
  const { why } = run("", {
    apps: [
      { name: "source", module: saved(source), load: true },
      {
        name: "worker",
        module: saved(reading("jobs", "if (message.offset % 10 < 9) console.log(value)")),
      },
    ],
  });
  expect(why).toMatch(/^only some inputs at topic jobs reach output of worker \(\d+ of \d+\)/);
  expect(why).not.toMatch(/\{\{id|traced|no input could/);
}, 120_000);

test("{{id}} is asked for if the inputs have none", () => {
  const { why } = run(serving('await send("jobs", id)'), {
    http: { requests: [{ ...POST, post: "/jobs/same" }] },
  });
  expect(why).toMatch(/the inputs have no unique ID. Put \{\{id\}\}/);
}, 120_000);

test("a branch that only some inputs take is followed, and a loss in it is found", () => {
  const stage = (from: string, work: string) =>
    saved(`const producer = kafka.producer(); producer.connect();
      const send = (topic, value) => producer.send({ topic, messages: [{ value: JSON.stringify(value) }] });
      ${reading(from, work)}`);
  const stock = serving('await send("jobs", { id, type: left-- > 0 ? "reserved" : "rejected" })');
  const shop = (pays: string, fields = {}) =>
    run("", {
      http: { requests: [{ ...POST, rate: 4 }] },
      topics: ["jobs", "paid", "shipped"].map((name) => ({ name })),
      apps: [
        { name: "worker", module: saved(`let left = 12; ${stock}`) },
        { name: "payment", module: stage("jobs", `if (${pays}) await send("paid", value.id)`) },
        { name: "shipping", module: stage("paid", 'await send("shipped", value)') },
      ],
      ...fields,
    });
  const { headline, limits = [], scenario } = shop('value.type === "reserved"');
  expect(headline).toMatch(
    /^passed: .*12 records in topic jobs, each followed to topic paid; 12 records in topic paid, each followed to topic shipped/,
  );
  expect(limits.join()).not.toContain("Not covered");
  const lossy = shop('value.type === "reserved" && message.offset != 3', {
    effects: scenario.effects,
  });
  expect(lossy.headline).toMatch(/^violated: effect-missing: .* never reached topic paid/);
}, 120_000);

test("an application that is gone for good is not blamed for the work that it leaves", () => {
  const faults = [{ kill: "worker1", at: "6s", for: "ever" }];
  const { headline } = consume("", { effects: undefined, compare: {}, faults });
  expect(headline).toMatch(/^inconclusive: .*cannot be checked, because worker1 is gone for good/);
});

test("an application that copies between two clusters is inconclusive", () => {
  const { headline } = run(
    `for (const brokers of [["source:9092"], ["target:9092"]])
      new (require("kafkajs").Kafka)({ brokers, logLevel: 0 }).producer().connect();`,
    { duration: "1s" },
  );
  expect(headline).toMatch(
    /^inconclusive: .*connects to Kafka at both source:9092 and target:9092/,
  );
});
