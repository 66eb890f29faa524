// Books an amount for each order in Postgres, and reports it. CHOICES says how, as in choices.ts.
const { randomInt, randomUUID } = require("node:crypto");
const { Kafka } = require("kafkajs");
const { Client } = require("pg");

const { source, store, read, marker, output, time, stamp, tag } = JSON.parse(process.env.CHOICES);
const DAY = 86_400_000;
const DECISIONS = ["approved", "declined", "deferred", "escalated"];
const kafka = new Kafka({ brokers: ["b1:9092"], logLevel: 0 });
const consumer = kafka.consumer({ groupId: "shop", sessionTimeout: 12_000 });
const producer = kafka.producer();
const db = new Client({ host: "postgres", user: "postgres" });
const rows = async (sql, ...values) => (await db.query(sql, values)).rows;

async function nextAmount() {
  if (source === "clock") return Math.round((DAY - (Date.now() % DAY)) / 100);
  if (source === "random") return 1 + Math.floor(Math.random() * 100_000);
  return Number((await rows("select nextval('amounts')"))[0].nextval);
}

const READS = {
  table: "select amount from totals where name = $1",
  view: "select balance as amount from balances where name = $1",
  json: "select (row_to_json(t) ->> 'amount')::int as amount from totals t where name = $1",
  copy: "select (cents / 100)::int as amount from copies where name = $1",
};

async function book(id, amount) {
  const shared = store === "periods" ? `period ${Math.floor(Date.now() / 5000)}` : "all";
  const name = /(subtotal|price)$/.test(store) ? id : shared;
  const upsert = (value, update) =>
    rows(
      `insert into totals values ($1, $2) on conflict (name) do update set ${update}`,
      name,
      value,
    );
  if (store === "rows") return rows("insert into entries values ($1)", amount);
  if (store === "price") return upsert(amount + 1, "amount = excluded.amount");
  if (!store.startsWith("read")) return upsert(amount, "amount = totals.amount + excluded.amount");
  const [known] = await rows(READS[read], name);
  const total = (store === "read-price" ? 1 : (known?.amount ?? 0)) + amount;
  await upsert(total, "amount = $2");
  if (read !== "copy") return;
  const copy = "insert into copies values ($1, $2) on conflict (name) do update set cents = $2";
  await rows(copy, name, total * 100);
}

function timeOf({ sent, began }) {
  const now = Date.now();
  const parts = new Date(now).toISOString().match(/\d+/g);
  return {
    epoch: now,
    protobuf: { seconds: Math.floor(now / 1000), nanos: (now % 1000) * 1e6 },
    array: parts.map(Number),
    compact: parts.slice(0, 6).join(""),
    underscored: `${parts.slice(0, 3).join("")}_${parts.slice(3, 6).join("")}`,
    latency: now - sent,
    duration: performance.now() - began,
  }[time];
}

/** The fields that identify an attempt. */
async function tagsOf({ id, began }) {
  if (tag === "none") return {};
  if (tag === "numeric-id") return { eventId: `EVT-${randomInt(1e5, 1e6)}` };
  const trace = tag === "stored-id" ? randomUUID() : (performance.now() - began).toFixed(3);
  if (tag === "summed-duration") await rows("update metrics set busy = busy + $1", trace);
  else await rows("insert into traces values ($1, $2) on conflict do nothing", id, trace);
  return { trace };
}

function contentOf({ id }, amount, decision) {
  if (output === "anonymous-record") return { amount: 1 + (amount % 20) };
  if (output === "field-record") return { id, [decision]: true };
  if (output === "topic-record") return { id };
  return { id, amount, decision: output === "decision-record" ? decision : "booked" };
}

async function report(order, amount) {
  const { id } = order;
  const decision = DECISIONS[randomInt(DECISIONS.length)];
  const content = contentOf(order, amount, decision);
  const body = JSON.stringify({ ...content, ...(await tagsOf(order)), at: timeOf(order) });
  const topic = output === "topic-record" ? decision : "results";
  if (output.endsWith("record"))
    return producer.send({ topic, messages: [{ key: content.id ?? "all", value: body }] });
  const headers = { "Idempotency-Key": id };
  const { ok } = await fetch("http://partner/results", { method: "POST", headers, body });
  if (!ok) throw new Error("the partner has failed");
}

async function handle({ value, timestamp }) {
  const { id } = JSON.parse(value);
  const order = { id, sent: Number(timestamp), began: performance.now() };
  const amount = await nextAmount();
  const mark = () => rows("insert into seen values ($1, $2) on conflict do nothing", id, amount);
  await rows("begin");
  const [known] = await rows("select amount from seen where id = $1", id);
  if (marker !== "after") await mark();
  if (known === undefined || marker === "none") await book(id, amount);
  else if (marker === "zero" && /^(total|subtotal|periods)$/.test(store)) await book(id, 0);
  if (stamp === "always" || (stamp === "repeats" && known !== undefined))
    await rows("update seen set updated_at = now() where id = $1", id);
  await rows("commit");
  if (marker === "after") await mark();
  if (/^(unstored|anonymous)/.test(output)) return report(order, amount + 2);
  return report(order, output.startsWith("fresh") ? amount : (known?.amount ?? amount));
}

async function main() {
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await db.connect();
  await producer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({
    eachMessage: ({ message }) => handle(message).catch(() => process.exit(1)),
  });
}

main();
