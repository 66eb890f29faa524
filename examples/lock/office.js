// Writes numbered invoices periodically. Only the instance that holds the lock may write one. The
// lock expires automatically in case its holder dies.
const Redis = require("ioredis");
const { Kafka, logLevel } = require("kafkajs");

const LOCKED_FOR = 1_000;

exports.open = (nextNumber) => {
  const redis = new Redis({ host: "redis" });
  redis.on("error", (error) => console.log("redis:", error.message));
  const kafka = new Kafka({
    brokers: process.env.KAFKA_BROKERS.split(","),
    logLevel: logLevel.ERROR,
  });
  const producer = kafka.producer();

  const work = async () => {
    const me = process.env.HOSTNAME;
    if ((await redis.set("lock", me, "PX", LOCKED_FOR, "NX")) === "OK") {
      const number = await nextNumber(redis);
      await producer.send({
        topic: "invoices",
        messages: [{ key: `invoice-${number}`, value: me }],
      });
      await redis.set("written", number);
      if ((await redis.get("lock")) === me) await redis.del("lock");
    }
    setTimeout(work, 200);
  };

  producer.connect().then(work);
};
