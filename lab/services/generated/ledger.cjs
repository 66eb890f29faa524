// Books an amount for each order in Postgres, and reports it. CHOICES says how, as in choices.ts.
const { Kafka } = require("kafkajs");
const { Client } = require("pg");

const { source, store, marker, output, stamp } = JSON.parse(process.env.CHOICES);
const DAY = 86_400_000;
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

async function book(id, amount) {
  const name = store.endsWith("subtotal") || store === "price" ? id : "all";
  const upsert = (value, update) =>
    rows(
      `insert into totals values ($1, $2) on conflict (name) do update set ${update}`,
      name,
      value,
    );
  if (store === "rows") return rows("insert into entries values ($1)", amount);
  if (store === "price") return upsert(amount + 1, "amount = excluded.amount");
  if (!store.startsWith("read")) return upsert(amount, "amount = totals.amount + excluded.amount");
  const [known] = await rows("select amount from totals where name = $1", name);
  return upsert((known?.amount ?? 0) + amount, "amount = $2");
}

async function report(id, amount) {
  const body = JSON.stringify({ id, amount, at: Date.now() });
  if (output.endsWith("record"))
    return producer.send({ topic: "results", messages: [{ key: id, value: body }] });
  const headers = { "Idempotency-Key": id };
  const { ok } = await fetch("http://partner/results", { method: "POST", headers, body });
  if (!ok) throw new Error("the partner has failed");
}

async function handle({ id }) {
  const amount = await nextAmount();
  const mark = () => rows("insert into seen values ($1, $2) on conflict do nothing", id, amount);
  await rows("begin");
  const [known] = await rows("select amount from seen where id = $1", id);
  if (marker !== "after") await mark();
  if (known === undefined || marker === "none") await book(id, amount);
  if (stamp === "always" || (stamp === "repeats" && known !== undefined))
    await rows("update seen set updated_at = now() where id = $1", id);
  await rows("commit");
  if (marker === "after") await mark();
  if (output === "unstored-record") return report(id, amount + 2);
  return report(id, output.startsWith("fresh") ? amount : (known?.amount ?? amount));
}

async function main() {
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await db.connect();
  await producer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({
    eachMessage: ({ message }) => handle(JSON.parse(message.value)).catch(() => process.exit(1)),
  });
}

main();
