// Runs the Redis commands that services typically use and prints the replies.
const Redis = require("ioredis");

const UNLOCK = `if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) else return 0 end`;

async function main() {
  const redis = new Redis({ host: "redis" });
  const listener = redis.duplicate();
  const say = (what, ...words) => console.log(what, JSON.stringify(words));
  say(
    "lock",
    await redis.set("lock", "me", "PX", 1_000, "NX"),
    await redis.set("lock", "you", "PX", 1_000, "NX"),
  );
  say(
    "unlock",
    await redis.eval(UNLOCK, 1, "lock", "you"),
    await redis.eval(UNLOCK, 1, "lock", "me"),
  );
  await redis.set("short", "ü", "PX", 50);
  say("before", await redis.get("short"));
  await new Promise((done) => setTimeout(done, 60));
  say("after", await redis.get("short"));
  await redis.hset("order", { id: 1, state: "new" });
  await redis.zadd("ranks", 2, "b", 1, "a");
  say("data", await redis.hgetall("order"), await redis.zrange("ranks", 0, -1, "WITHSCORES"));
  say("together", await redis.multi().incr("count").incr("count").exec());
  await listener.subscribe("news");
  listener.on("message", (channel, text) => say("heard", channel, text));
  await redis.publish("news", "hello");
  setTimeout(() => redis.rpush("jobs", "one"), 20);
  const worker = redis.duplicate();
  say("job", await worker.blpop("jobs", 1), await worker.blpop("jobs", 0.1));
  process.exit(0);
}

main();
