/** Crashes strike where their names say, and the comparison with a twin objects only to real differences. */

import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../extensions/runtime/temporary-folder.ts";
import { isMissing, runScenario } from "../../extensions/services/databases/testing/scenarios.ts";
import { SMALL_CLUSTER } from "../../extensions/services/testing/small-cluster.ts";
import { CrashResults } from "../../extensions/services/twins/crash-results.ts";
import { failureFile, formatFailureFile } from "../../src/analysis/replay/failure-file.ts";
import { packageRoot } from "../../src/campaign/library.ts";
import { crashesOf } from "../../src/scenario/applications/crashes.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { Shop } from "../bench/services/matrix.ts";

const folder = temporaryFolder("services");
symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
afterAll(folder.remove);
const PRIVATE = "Tenant-8f3k2j9x7q-and-a-tail-that-a-result-would-cut-off";
writeFileSync(join(folder.path, "private.env"), `TENANT=${PRIVATE}`);
let written = 0;

const STEPS = [
  ["fetch", "orders"],
  ["write", "insert seen"],
  ["call", "POST http://bank/pay"],
  ["send", "done"],
  ["commit", "offset of orders"],
].map(([kind, place]) => ({ application: "shop", kind, place }));

/** `work` handles one order, which arrives as a record or as a request. */
function run(work: string, seed: string, fields: object = {}, names = ["shop"]) {
  const module = join(folder.path, `shop${written++}.cjs`);
  // Loading the driver at each start takes about as long as the rest of a trial.
  const usesMongo = /\b(db|take)\b/.test(work);
  writeFileSync(
    module,
    `const kafka = new (require("kafkajs").Kafka)({ brokers: ["b1:9092"], logLevel: 0 });
    const [consumer, producer] = [kafka.consumer({ groupId: "g", sessionTimeout: 6000 }), kafka.producer()];
    const db = ${usesMongo} && new (require("mongodb").MongoClient)("mongodb://mongodb").db("shop");
    const take = () => db.collection("stock").findOneAndUpdate({ _id: "all" }, { $inc: { taken: 1 } }, { upsert: true });
    const send = (value) => producer.send({ topic: "done", messages: [{ value: JSON.stringify(value) }] });
    const handle = async (id, commit) => { ${work} };
    (async () => {
      console.log("started");
      await producer.connect(); await consumer.subscribe({ topic: "orders", fromBeginning: true });
      require("http").createServer((request, response) => handle(request.url, () => response.end())).listen(80);
      await consumer.run({ autoCommit: false, eachMessage: ({ topic, partition, message }) =>
        handle(String(message.value), () => consumer.commitOffsets([{ topic, partition, offset: String(+message.offset + 1) }])) });
    })();`,
  );
  const scenario = {
    cluster: SMALL_CLUSTER,
    topics: [{ name: "orders" }, { name: "done" }],
    apps: names.map((name) => ({
      module,
      name,
      idle: "10s",
      env: { TENANT: "{{secret private.env#TENANT}}" },
    })),
    services: [{ mongodb: 7, engine: "embedded" }],
    producers: [{ topics: ["orders"], rate: 2, value: "{{id}}" }],
    http: { answers: { "POST http://bank/pay": {} } },
    effects: { readers: { shop: ["orders"] }, steps: STEPS },
    ...fields,
  };
  return runScenario(scenario, seed, folder.path);
}

describe("a consumer that stores no input's ID", () => {
  const learn = (work, fields = {}) =>
    run(work, "1", {
      effects: "learn",
      faults: [{ kill: "shop1", when: "app(shop1) writes a row", for: "1s" }],
      ...fields,
    });
  const set = (value) =>
    `await db.collection("stock").updateOne({ _id: "all" }, { $set: { last: ${value} } }, { upsert: true })`;
  const ONCE = "await commit(); await take()";

  test.each([
    ["repeats an update", "await take(); await commit()", {}, "violated"],
    ["loses an update", `await commit(); ${set(1)}; await take()`, {}, "violated"],
    ["is hit after its work", ONCE, {}, "passed"],
    ["stores a constant", `${set(1)}; await commit()`, {}, "inconclusive"],
    ...soakOnly([
      "has its total ignored",
      ONCE,
      { compare: { ignore: ["stock"] } },
      "inconclusive",
    ]),
    ["is not compared", ONCE, { compare: false }, "inconclusive"],
    ["has no fault", ONCE, { faults: [] }, "inconclusive"],
    ...soakOnly(["stores the time", `${set("new Date()")}; await commit()`, {}, "inconclusive"]),
  ])("and %s", (_, work, fields, status) => {
    expect(learn(work, fields).status).toBe(status);
  });

  test("gets the verdict of the user's check", () => {
    const check = join(folder.path, "never.cjs");
    writeFileSync(check, 'module.exports = () => require("assert").fail("wrong total")');
    const { violations } = learn(ONCE, { compare: false, checks: [check] });
    expect(violations).toMatchObject([{ check: "never" }]);
  });
});

describe("the moment of a crash", () => {
  // The service says what it has heard, and the other side counts the effects.
  const work = `
    console.log("fetch");
    await db.collection("seen").insertOne({ id }); console.log("write");
    await fetch("http://bank/pay", { method: "POST", body: id }); console.log("call");
    await send(id); console.log("send");
    await commit(); console.log("commit");`;
  const seenIn = ({ printed, committed, http, history }: ReturnType<typeof run>) => {
    const sends = history.filter(({ f, type }) => f === "send" && type === "invoke").length;
    // There are six orders, so anything beyond that was done twice.
    const repeats = [committed.length - 6, http.calls.length - 6, sends - 12];
    return [printed[printed.lastIndexOf("started") - 1], repeats.join("")];
  };

  test.each([
    ["write-insert-seen.before", "commit", "000"],
    ["write-insert-seen.after", "fetch", "100"],
    ["call-post-http-bank-pay.before", /fetch|write/, "100"],
    ["call-post-http-bank-pay.after", "write", "110"],
    ["send-done.before", "write", "110"],
    ["send-done.after", "call", "111"],
    ["commit-offset-of-orders.before", "call", "111"],
    ["commit-offset-of-orders.after", "send", "000"],
  ])("%s", (name, heard, repeats) => {
    const result = run(work, `shop.${name}`);
    expect(result.overlap, result.why).toEqual({ reached: true });
    expect(seenIn(result)).toEqual([expect.stringMatching(heard), repeats]);
  });

  test.each([
    ["writes a row", "fetch", "100"],
    ["calls out", "write", "110"],
    ["is answered", "call", "111"],
    ["commits", "send", "000"],
  ])("the trigger %s fires before the service can react", (step, ...expected) => {
    const faults = [{ kill: "shop1", when: `app(shop1) ${step}`, at: "1s", for: "1s" }];
    expect(seenIn(run(work, "1", { faults }))).toEqual(expected);
  });

  describe.each([
    ["write-insert-seen", 'db.collection("seen").insertOne({ id })'],
    ...soakOnly(
      ["call-post-http-bank-pay", 'fetch("http://bank/pay", { method: "POST", body: id })'],
      ["send-done", "send(id)"],
    ),
  ])("a kill before %s", (name, step) => {
    test.each([
      ["violated", `commit(); await ${step}`],
      ["passed", `await ${step}; commit()`],
    ])("is %s for a request that runs %s", (status, work) => {
      const http = {
        requests: [{ post: "/{{id}}", rate: 2 }],
        answers: { "POST http://bank/pay": {} },
      };
      const handler = `if (id[0] !== "/") return commit(); ${work}`;
      const result = run(handler, `shop.${name}.before`, { compare: {}, http });
      expect([result.status, result.overlap.reached], result.why).toEqual([status, true]);
    });
  });

  test.each(["send-done", ...soakOnly("send-elsewhere")])(
    "%s is no pass if no input takes it",
    (step) => {
      const { status, overlap } = run("await commit()", `shop.${step}.after`);
      expect([status, overlap.reached]).toEqual(["inconclusive", false]);
    },
  );
});

describe("the comparison with a twin", () => {
  const compare = (work: string, fields: object = {}) =>
    run(`${work}; await commit()`, "shop.send-done.after", { compare: {}, ...fields });

  test("finds a repeated update, unless the field is ignored", () => {
    const work = "await take(); await send(id)";
    const { violations } = compare(work);
    expect(violations[0].observed).toMatch(/stock.taken is 7, and 6 without the crash/);
    expect(violations[0].description).not.toContain("ignore");
    for (const ignore of [["stock.taken"], ["stock"]])
      expect(compare(work, { compare: { ignore } }).status).toBe("passed");
  });

  test("is needed for a total, so a load that cannot be repeated is no pass", () => {
    const [work, producers] = ["await take(); await send(id)", [{ topics: ["orders"], rate: 2 }]];
    expect(compare(work, { producers })).toMatchObject({
      status: "inconclusive",
      why: expect.stringContaining("nothing checks the writes to stock"),
    });
    expect(compare(work, { producers, compare: { ignore: ["stock"] } }).status).toBe("passed");
  });

  test("lists times and random IDs, and allows a repeated record", () => {
    const { status, limits = [] } = compare(
      "await send({ id, at: Date.now(), random: crypto.randomUUID() })",
    );
    expect(status).toBe("passed");
    expect(limits.join("\n")).toMatch(
      /done got repeats.*\nTaken for harmless: .*value.random.*\n.*value.at/,
    );
  });

  const CLOCK = "Date.now() % 86400000";
  const update = (change) =>
    `await db.collection("totals").updateOne({ _id: id }, ${change}, { upsert: true }); await send(id)`;

  test.each([
    ["inconclusive", "await send({ id, amount: Math.random() })"],
    ...soakOnly(
      ["inconclusive", `await send({ id, text: "You owe " + (${CLOCK}) + " cents" })`],
      ["inconclusive", update("{ $inc: { owed: Math.random() } }")],
      ["inconclusive", "await send({ id, fee: Date.now() % 1000 })"],
      ["inconclusive", "await send({ id, prize: 'abcdefgh'[Math.floor(Math.random() * 8)] })"],
      ["passed", "await send({ id, process: (globalThis.own ??= crypto.randomUUID()) })"],
      ["inconclusive", "await send({ id, cents: 1.5e9 + Math.floor(Math.random() * 1e9) })"],
    ),
    [
      "passed",
      "const from = Date.now(); await new Promise((done) => setTimeout(done, Math.random() * 90)); await send({ id, took: Date.now() - from })",
    ],
    ["passed", update("{ $set: { at: new Date(), attempt: crypto.randomUUID() } }")],
    ...soakOnly(
      [
        "passed",
        "await send({ id, event: 'e-' + Date.now() + '-' + Math.floor(Math.random() * 99) })",
      ],
      ["passed", update("{ $set: { price: Math.random() } }")],
      ["passed", update(`{ $setOnInsert: { owed: ${CLOCK} } }`)],
    ),
  ])("is %s if an amount or a stamp varies in %s", (status, work) => {
    const result = compare(work);
    expect(result.status, result.why).toBe(status);
    if (status !== "inconclusive") return;
    expect(result.why).toContain("varies anyway");
    expect(result.why).not.toContain("ignore");
  });

  const SEVERAL_TIMES = `for (let n = Math.ceil(Math.random() * 7); n > 0; n--)
    await db.collection("totals").updateOne({ _id: "all" }, { $inc: { owed: Math.random() } }, { upsert: true })`;
  const ON_TIMER = `globalThis.beat ??= (async () => {
    for (let n = 0; n < 1000; n++) {
      await new Promise((done) => setTimeout(done, 200 + Math.random() * 600));
      await db.collection("totals").updateOne({ _id: "load" }, { $inc: { sum: Math.random() } }, { upsert: true });
    } })()`;

  test.each([
    ["inconclusive", SEVERAL_TIMES],
    ["passed", ON_TIMER],
  ])("is %s if the number of its writes varies in %s", (status, work) => {
    const result = compare(`${work}; await send(id)`);
    expect(result.status, result.why + result.limits).toBe(status);
  });

  test.each([
    ["violated", "owed = bills.owed + excluded.owed"],
    ...soakOnly(["violated", "due = bills.due + interval '30 days'"]),
    ["passed", "owed = excluded.owed, due = now()"],
    ["inconclusive", "due = greatest(bills.due, now()) + interval '1 hour'"],
    ...soakOnly(["passed", "owed = bills.owed + excluded.owed where false"]),
  ])("is %s if Postgres handles a repeat with %s", (status, change) => {
    const schema = join(folder.path, "bills.sql");
    writeFileSync(schema, "create table bills (id text primary key, owed float, due timestamptz);");
    const work = `globalThis.pool ??= new (require("pg").Pool)({ host: "postgres", user: "postgres" });
      await pool.query("insert into bills values ($1, $2, now()) on conflict (id) do update set ${change}", [id, Math.random()]);
      await send(id)`;
    const result = compare(work, { services: [{ postgres: "latest", init: [schema] }] });
    expect(result.status, result.why).toBe(status);
  });

  test.each([
    ["inconclusive", "bill.owed + Math.random()"],
    ["passed", "Math.random()"],
  ])("is %s if a write that names no input sets %s", (status, owed) => {
    const { status: actual, why } = compare(`const bills = db.collection("bills");
      const _id = id.slice(0, 5);
      if ((await bills.findOne({ _id })) === null) await bills.insertOne({ _id, order: id, owed: 0 });
      const bill = await bills.findOne({ _id });
      await bills.updateOne({ _id }, { $set: { owed: ${owed} } });
      await send(id)`);
    expect(actual, why).toBe(status);
  });

  test.each([
    [
      "depends on the order",
      "await send({ id, after: globalThis.last ?? 'none' }); globalThis.last = id.slice(0, 3)",
    ],
    [
      "fell",
      'await db.collection("stock").updateOne({}, { $inc: { left: -1 } }, { upsert: true }); await send(id)',
    ],
  ])("does not excuse a wrong value that %s", (name, work) => {
    const [{ check, description }] = compare(work).violations;
    expect(check).toBe("state-differs");
    if (name === "fell") expect(description).not.toContain("ignore");
  });

  test.each([
    ["passed", "before", ""],
    ["passed", "after", ""],
    ["violated", "after", "await take();"],
  ])("is %s if a request fails %s its first write, and then runs %j", (status, moment, rest) => {
    const work = `if (id[0] !== "/") return commit();
      await db.collection("seen").insertOne({}); ${rest} commit()`;
    const http = { requests: [{ post: "/{{id}}", rate: 2 }] };
    const result = run(work, `shop.write-insert-seen.${moment}`, { compare: {}, http });
    expect(result.http.requests.some(({ status }) => status === null)).toBe(true);
    expect(result.status, result.why).toBe(status);
    expect(result.coverage.evaluated).toContain("state-differs");
  });

  test.each([
    ["violated", ""],
    [
      "passed",
      'return producer.send({ topic: "orders-dlq", messages: [{ value: id }] }).then(commit)',
    ],
  ])("is %s if a failed call leads to %j", (status, reaction) => {
    const work = `if (!(await fetch("http://bank/pay", { method: "POST", body: id })).ok) { ${reaction} }
      await take(); await commit()`;
    const topics = [{ name: "orders" }, { name: "orders-dlq" }];
    const result = run(work, "shop.call-post-http-bank-pay.error", { compare: {}, topics });
    expect(result.status, result.why).toBe(status);
  });

  test("finds a failed GET that was ignored", () => {
    const place = "GET http://bank/rate";
    const work =
      'await send({ id, rate: await (await fetch("http://bank/rate")).text() }); await commit()';
    const { violations } = run(work, "shop.call-get-http-bank-rate.error", {
      compare: {},
      http: { answers: { [place]: "200 7" } },
      effects: {
        readers: { shop: ["orders"] },
        steps: [{ application: "shop", kind: "call", place }],
      },
    });
    expect(violations[0].observed).toContain("done.value.rate");
  });

  test.for([
    ["postgres", "embedded", 'new (require("pg").Pool)({ host: "postgres", user: "postgres" })'],
    ...soakOnly([
      "mysql",
      "real",
      'require("mysql2/promise").createPool("mysql://root@mysql/shop")',
    ]),
  ])("allows a gap in a sequence of %s", { timeout: 400_000 }, ([kind, engine, pool], { skip }) => {
    skip(engine === "real" && isMissing(kind));
    const schema = join(folder.path, "numbered.sql");
    writeFileSync(schema, "create table numbered (n serial, id varchar(40) unique);");
    const work = `await (globalThis.pool ??= ${pool}).query("insert into numbered (id) values ('" + id + "')")
      .catch(() => {}); await send(id)`;
    const services = [{ [kind]: "latest", engine, database: "shop", init: [schema] }];
    const { status, why, limits = [] } = compare(work, { services, duration: "5s" });
    expect(status, why).toBe("passed");
    expect(limits.join()).toContain("vary without faults: numbered.n");
  });

  test("names the credentials and the random headers that differ, without their values", () => {
    const { status, limits = [] } =
      compare(`const headers = { trace: String(Math.random()), authorization: String(Math.random()), kind: "sale" };
      await fetch("http://bank/pay", { method: "POST", body: id, headers: { ...headers, "PayPal-Request-Id": id } });
      await producer.send({ topic: "done", messages: [{ value: id, headers }] })`);
    expect(status).toBe("passed");
    const both = (name) => `POST http://bank/pay.headers.${name}, topic done.headers.${name}`;
    expect(limits).toContain(`Not compared, although they differ: ${both("authorization")}`);
    expect(limits).toContain(
      `Not compared, because they also vary without faults: ${both("trace")}`,
    );
  });

  test("names a header in which only a retry differs", () => {
    const work = `const pay = (attempt) => fetch("http://bank/pay", { method: "POST", body: id, headers: { attempt } });
      if (!(await pay("first")).ok) await pay("second");
      await commit()`;
    const { status, limits = [] } = run(work, "shop.call-post-http-bank-pay.error", {
      compare: {},
    });
    expect(status).toBe("passed");
    expect(limits.join()).toContain("although they differ: POST http://bank/pay.headers.attempt");
  });

  test.each([
    ["violated", "crypto.randomUUID()"],
    ["passed", 'id + "?signature=" + crypto.randomUUID()'],
  ])("is %s if a repeated PUT goes to %s", (status, path) => {
    const work = `await fetch("http://bank/transfers/" + ${path}, { method: "PUT", body: id }); await send(id)`;
    expect(compare(work, { http: { answers: { "PUT http://bank/*": {} } } }).status).toBe(status);
  });

  test.each([
    ["violated", "_id"],
    ["passed", "(await invoices.findOne({ order: id }))._id"],
  ])("is %s if a record names its row by %s", (status, key) => {
    const result =
      compare(`const invoices = db.collection("invoices"); const _id = crypto.randomUUID();
      if (!(await invoices.findOne({ order: id }))) await invoices.insertOne({ _id, order: id });
      await send({ id, invoice: ${key}, event: crypto.randomUUID() })`);
    expect(result.status).toBe(status);
  });

  test.each([
    ["dlq.orders", true, undefined],
    ["parked", false, undefined],
    ["parked", true, expect.stringContaining('ignore: ["topic parked"]')],
    ...soakOnly(["orders.dead-letters.v1", true, undefined]),
  ])("judges an input that is set aside in %s, with strict: %s", (name, strict, description) => {
    const work = `const { ok } = await fetch("http://bank/pay", { method: "POST", body: id, headers: { order: id } });
      if (!ok) await producer.send({ topic: "${name}", messages: [{ value: id }] });
      await commit()`;
    const fields = { compare: { strict }, topics: [{ name: "orders" }, { name }] };
    const { violations, limits = [] } = run(work, "shop.call-post-http-bank-pay.error", fields);
    expect(violations[0]?.description).toEqual(description);
    expect(limits.join()).not.toContain("headers");
  });

  const IS_REPEAT = `const seen = db.collection("seen");
    const isRepeat = !(await seen.updateOne({ _id: id }, { $set: { total: 60 } }, { upsert: true })).upsertedCount;`;
  const onRepeat = (fields) =>
    `if (isRepeat) await seen.updateOne({ _id: id }, { $set: ${fields} }); await send(id)`;

  test.each([
    ["passed", onRepeat('{ note: "again", repeats: 1 }')],
    ...soakOnly(["passed", "await send({ id, ...(isRepeat && { isRepeat }) })"]),
    ["violated", onRepeat("{ refund: -60 }")],
    [
      "violated",
      'if (isRepeat) await db.collection("refunds").insertOne({ id, sum: 60 }); await send(id)',
    ],
    [
      "violated",
      'if (isRepeat) await fetch("http://bank/pay", { method: "POST", body: id }); await send(id)',
    ],
    ...soakOnly(
      ["passed", 'if (isRepeat) await db.collection("repeats").insertOne({ id }); await send(id)'],
      [
        "passed",
        'await producer.send({ topic: "done", messages: [{ value: id, headers: { again: String(isRepeat) } }] })',
      ],
    ),
  ])("is %s by default if a repeat runs %s", (status, work) => {
    const result = compare(IS_REPEAT + work);
    expect(result.status, result.why).toBe(status);
    if (status === "violated") return;
    expect(String(result.limits)).toContain("Taken for bookkeeping");
    expect(compare(IS_REPEAT + work, { compare: { strict: true } }).status).toBe("violated");
  });

  test.each([
    ["passed", "later", "await send(id)"],
    ["violated", "orders-retry", "if (!tried.has(id)) await send(id)"],
  ])("is %s if an input comes back from %s, and then runs %s", (status, name, finish) => {
    const work = `const tried = (globalThis.tried ??= new Set());
      const attempt = async (id) => {
        if ((await fetch("http://bank/pay", { method: "POST", body: id })).ok) { ${finish}; return; }
        tried.add(id); await producer.send({ topic: "${name}", messages: [{ value: id }] });
      };
      if (!globalThis.second) {
        globalThis.second = kafka.consumer({ groupId: "again" });
        second.subscribe({ topic: "${name}", fromBeginning: true })
          .then(() => second.run({ eachMessage: ({ message }) => attempt(String(message.value)) }));
      }
      await attempt(id); await commit()`;
    const topics = ["orders", "done", name].map((topic) => ({ name: topic }));
    const flows = [{ input: "topic orders", causes: { "topic done": 1 }, atMost: {} }];
    const ids = { "topic orders": ["value"], "topic done": ["value"] };
    const effects = { readers: { shop: ["orders"] }, steps: STEPS, flows, ids };
    const result = run(work, "shop.call-post-http-bank-pay.error", { topics, effects });
    expect(result.status, result.why).toBe(status);
  });

  test("asks whether a login at each start is bookkeeping", () => {
    const { violations } = compare(
      'globalThis.token ??= await fetch("http://bank/pay", { method: "POST" }); await send(id)',
    );
    expect(violations[0].description).toContain('ignore: ["POST http://bank/pay"]');
  });

  test.each(["{ amount: Math.random() }", ...soakOnly("{}")])(
    "offers no declaration for a call that each input makes with %s",
    (body) => {
      const { violations, limits = [] } = compare(
        `await fetch("http://bank/pay", { method: "POST", body: JSON.stringify(${body}) }); await send(id)`,
      );
      expect(violations[0].observed).toContain("POST http://bank/pay has");
      expect([violations[0].description, ...limits].join()).not.toContain("bookkeeping");
    },
  );

  test("gets a mock's first response again for the same idempotency key", () => {
    const work = `const body = JSON.stringify({ idempotencyKey: id });
      await fetch("http://bank/pay", { method: "POST", body }); await send(id)`;
    const { http } = compare(work, {
      http: { answers: { "POST http://bank/pay": { body: "{{id}}" } } },
    });
    expect([http.calls.length, new Set(http.calls.map(({ answer }) => answer)).size]).toEqual([
      7, 6,
    ]);
  });

  test("finds an output that two transactions have committed", () => {
    const work = `globalThis.writer ??= kafka.producer({ transactionalId: "shop" }); await writer.connect();
      const transaction = await writer.transaction();
      await transaction.send({ topic: "done", messages: [{ value: id }] });
      await transaction.commit(); await commit()`;
    const cluster = {
      config: { "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1 },
    };
    const at = (step) => run(work, `shop.${step}`, { compare: {}, cluster });
    expect(at("commit-offset-of-orders.before").violations[0].description).toContain(
      "each output once",
    );
    expect(at("send-done.after").status).toBe("passed");
  });

  test("keeps a private value out of the failure file", () => {
    const result = compare(`const notes = db.collection("notes");
      const text = process.env.TENANT + ((await notes.findOne({ _id: id }))?.text ?? "");
      await notes.updateOne({ _id: id }, { $set: { text } }, { upsert: true }); await send(id)`);
    expect(result.violations[0].observed).toContain("[secret TENANT]");
    expect(formatFailureFile(failureFile(result, { version: "", build: "" }))).not.toMatch(
      /8f3k2j/,
    );
  });
});

const REDIS_ENGINES = ["embedded", ...(isMissing("redis") ? [] : soakOnly("real"))];

describe.each(REDIS_ENGINES)("%s Redis", (engine) => {
  const compare = (work: string, seed = "shop.send-done.after", fields: object = {}) =>
    run(
      `const redis = globalThis.redis ??= new (require("ioredis"))("redis://redis/2").on("error", () => {});
      ${work}; await send(id); await commit()`,
      seed,
      { compare: { redis: true }, services: [{ redis: 7, engine }], ...fields },
    );
  // For each type, a write that may be repeated and one that may not.
  const WRITES = [
    ["string", "set(key, 1)", "incr(key)"],
    ["hash", "hset(key, id, Date.now())", "hincrby(key, 'sold', 3)"],
    ["zset", "zadd(key, 1, id)", "zincrby(key, 2, 'book')"],
    ["set", "sadd(key, id)", "sadd(key, 'n' + 2 * await redis.scard(key))"],
    ["list", "multi().lrem(key, 0, id).rpush(key, id).exec()", "rpush(key, id)"],
  ];
  const workOf = (column: number, suffix = "''") =>
    WRITES.map(
      (row) => `{ const key = "${row[0]}:" + ${suffix}; await redis.${row[column]} }`,
    ).join(";");

  test.each(["id", ...soakOnly("'all'")])(
    "a repeated write to any type is found in the key for %s",
    (suffix) => {
      const { violations } = compare(workOf(2, suffix));
      expect(violations.map(({ observed }) => /^Redis (\w+)/.exec(observed)?.[1]).sort()).toEqual(
        WRITES.map(([type]) => type).sort(),
      );
    },
  );

  test.each([
    ["violated", 'await redis.incrby("total", Math.ceil(Math.random() * 999))'],
    ...soakOnly(
      ["violated", 'await redis.hincrby("bill:" + id, "owed", Date.now() % 86400000)'],
      ["violated", 'await redis.set("charge:" + Date.now(), 5)'],
    ),
    ["inconclusive", 'await redis.set("total", +(await redis.get("total")) + Math.random())'],
    ["passed", 'await redis.set("price:" + id, Math.random())'],
  ])("is %s if a repeat runs %s", (status, work) => {
    const result = compare(work);
    expect(result.status, result.why).toBe(status);
  });

  const GAP =
    'if (await redis.sadd("seen", id)) setTimeout(() => redis.set("cache:" + id, 1), 100)';

  test("a total that expires and a key that no database can restore are compared", () => {
    const { violations } = compare(`${workOf(2)}; ${GAP};
      for (const key of await redis.keys("*:")) await redis.expire(key, 9000)`);
    expect(violations.map(({ observed }) => /^Redis (\w+)/.exec(observed)?.[1]).sort()).toEqual([
      "cache",
      "hash",
      "list",
      "string",
      "zset",
    ]);
  });

  test("names the keys that have expired by the end", () => {
    const { limits = [] } = compare(`await redis.multi().incr("rate").expire("rate", 2).exec();
      await redis.set("session", id, "PX", 500); await redis.set("word", "EX"); await redis.del("word")`);
    expect(limits).toContain(
      "Not covered: streams and keys that expire: Redis rate, Redis session",
    );
  });

  test("idempotent writes, keys that expire and a gap in a declared cache pass", () => {
    const services = [
      { redis: 7, engine },
      { mongodb: 7, engine: "embedded" },
    ];
    const { status, limits = [] } = compare(
      `${workOf(1)}; ${workOf(1, "id")};
      await redis.incr("rate"); await redis.expire("rate", 5);
      await redis.set("copy", await redis.get("rate"), "EX", 9000); ${GAP}`,
      undefined,
      { services, compare: { redis: true, ignore: ["Redis cache:*"] } },
    );
    expect(status).toBe("passed");
    expect(limits.join()).toMatch(/expire: Redis copy.*names them: Redis cache:\*/);
  });

  test("what a restart of Redis loses is not blamed on the service", () => {
    const faults = [{ kill: "redis1", at: "1s", for: "100ms" }];
    const { status, limits = [], requirements } = compare(workOf(1), "1", { faults });
    expect(status).toBe("passed");
    expect(requirements).toContainEqual(
      expect.objectContaining({ name: "compare.redis", state: "untested", isOnceEnough: true }),
    );
    expect(limits.join()).toContain("redis1 was restarted");
  });
});

describe.each([[[{ kill: "shop1", at: "1s", for: "2s" }]], ...soakOnly([[]])])(
  "two applications in one group, with faults %j",
  (faults) => {
    test.each([
      ["passed", "await send(id); await commit()"],
      ["violated", "await send(id); process.exit(0)"],
    ])("are %s if they run %s", (status, work) => {
      const topics = [{ name: "orders", partitions: 2 }, { name: "done" }];
      const producers = [{ topics: ["orders"], rate: 4, key: "{{id}}", value: "{{id}}" }];
      const effects = { readers: { shop: ["orders"], copy: ["orders"] } };
      const result = run(work, "1", { topics, producers, effects, faults, compare: {} }, [
        "shop",
        "copy",
      ]);
      expect(result.status, result.why).toBe(status);
      if (status === "passed")
        expect(String(result.limits)).not.toMatch(/Not covered: the comparison|uncommitted/);
    });
  },
);

test("an exit in an async handler of a signal ends only that process", () => {
  const work = 'process.on("SIGTERM", async () => process.exit(0)); await send(id); await commit()';
  expect(run(work, "1").status).toBe("passed");
});

test("applications start after those that they depend on", () => {
  const module = join(folder.path, "job.cjs");
  writeFileSync(
    module,
    `const name = process.env.HOSTNAME; console.log(name);
    setTimeout(() => { console.log("up"); if (name === "api1") require("http").createServer().listen(80); }, 9000);`,
  );
  const { printed, limits = [] } = runScenario({
    cluster: SMALL_CLUSTER,
    apps: [
      { module, name: "last", dependsOn: { api: "completed" }, ready: "50s" },
      { module, name: "client", dependsOn: { api: "ready", typo: "ready" } },
      { module, name: "api", dependsOn: { migrate: "completed" } },
      { module, name: "migrate" },
    ],
  });
  expect(printed.join(" ")).toMatch(/^migrate1 up api1 up client1 up last1/);
  expect(limits.join()).toMatch(/typo was not ready.*api was not completed/);
});

test("one missed handover among many crashes is too many", () => {
  const [results, crashes] = [new CrashResults(), crashesOf({ effects: { steps: STEPS } })];
  results.plan("shop", crashes);
  const add = (seed: string, reached: boolean) =>
    results.add({
      scenario: "shop",
      seed,
      status: "expected",
      overlap: { reached },
      why: null,
      violations: [],
      outside: [],
    });
  for (const { seed } of crashes) add(seed, true);
  expect(results.hasReachedTooFew).toBe(false);
  add("shop.send-done.paused", false);
  expect(results.hasReachedTooFew).toBe(true);
});

describe("what a result reports", () => {
  test("the whole length of a pause that outlasts the load", () => {
    const { timeline } = run("await send(id); await commit()", "shop.send-done.paused");
    expect(timeline.map(({ description }) => description)).toEqual(["pause shop1 for 26s"]);
  });

  test("the records and tables of each application", () => {
    expect(run("await take(); await send(id); await commit()", "1").applications).toEqual([
      {
        name: "shop",
        read: { orders: 6 },
        written: { done: 6 },
        changed: { stock: 6 },
        called: {},
      },
    ]);
  });

  test("the exit code and last error of a consumer that quits", () => {
    const { violations } = run('console.error("ERROR bad format"); process.exit(0)', "1");
    expect(violations[0].observed).toMatch(/shop1 exited with code 0.*bad format/);
  });

  test.each([0, 1, ...soakOnly(3)])(
    "the exit code %i and last error of a program that quits as it starts",
    (code) => {
      const module = join(folder.path, `quits${code}.cjs`);
      writeFileSync(module, `console.error("ERROR no database"); process.exit(${code})`);
      const { why, limits = [] } = run("", "1", {
        apps: [{ module, name: "shop" }],
        effects: undefined,
      });
      expect([why, ...limits].join("\n")).toMatch(
        new RegExp(`shop1 exited with code ${code}.*no database`),
      );
    },
  );

  test("a consumer that got no record", () => {
    const http = { requests: [{ post: "/{{id}}" }] };
    const { requirements } = run("await send(id); commit()", "1", { http, producers: [] });
    expect(requirements).toContainEqual(
      expect.objectContaining({ reason: "shop got no record from orders" }),
    );
  });
});

test.skipIf(isMissing("postgres"))(
  "a campaign's failure replays and judges a fix",
  { timeout: 400_000 },
  () => {
    const shop = new Shop("node", join(folder.path, "project"));
    shop.plant("repeated-update", 2);
    const saved = join(shop.folder, "trial.yaml");
    const scenario = JSON.parse(readFileSync(saved, "utf8"));
    writeFileSync(saved, JSON.stringify({ ...scenario, cluster: SMALL_CLUSTER }));
    const { stdout } = shop.trial("campaign . --bail 1 --workers 0");
    expect(stdout.replace(/\s+/g, " ")).toContain(
      "stock.quantity is 979, and 980 without the faults",
    );
    expect(stdout).toMatch(/commit offset of orders +not run/);
    const file = "store/latest/failure.json";
    expect(shop.trial(`replay ${file}`).stdout).toMatch(
      /state-differs.*identical to the recording/s,
    );
    const path = join(shop.folder, "shop.mjs");
    writeFileSync(path, readFileSync(path, "utf8").replace('BUG === "repeated-update"', "false"));
    expect(shop.trial(`replay ${file} --variations 0`)).toMatchObject({
      status: 0,
    });
    // The paused instance holds the lock on the stock, which keeps a busy one from taking over.
    const seed = "shop.write-insert-orders-update-stock-insert-outbox.paused";
    expect(shop.trial(`run . --seed ${seed}`).stdout).toMatch(/^PASSED/m);
  },
);
