// A job queue whose scripts exercise most of Redis's Lua API.
const { Queue, QueueEvents, Worker } = require("bullmq");
const Redis = require("ioredis");

async function main() {
  const connection = { host: "redis", db: 1 };
  const queue = new Queue("mail", { connection });
  const events = new QueueEvents("mail", { connection });
  await events.waitUntilReady();
  const began = Date.now();
  const last = await queue.add("late", { to: "ü" }, { delay: 2_000 });
  await queue.add("second", {}, { priority: 2 });
  await queue.add("first", {}, { priority: 1, attempts: 2, backoff: 1_000 });
  const work = async ({ id, name, data, attemptsMade }) => {
    console.log(id, name, Math.round((Date.now() - began) / 1000));
    if (name === "first" && attemptsMade === 0) throw new Error("not yet");
    return data.to;
  };
  new Worker("mail", work, { connection });
  console.log(await last.waitUntilFinished(events));
  console.log("keys in database 0:", await new Redis({ host: "redis" }).dbsize());
  process.exit(0);
}

main();
