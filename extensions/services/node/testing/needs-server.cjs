// Creates a topic and leaves it empty. It exits unless the server at SERVER responds.
const { Kafka } = require("kafkajs");

const admin = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(","), logLevel: 0 }).admin();

async function main() {
  console.log("starting");
  await admin.connect();
  if (!(await admin.listTopics()).includes("empty"))
    await admin.createTopics({ topics: [{ topic: "empty" }] });
  await fetch(process.env.SERVER, { signal: AbortSignal.timeout(100) });
  require("./latest.cjs");
}

main().catch((error) => {
  console.error("no server:", error.name);
  process.exit(Number(process.env.EXIT_CODE ?? 1));
});
