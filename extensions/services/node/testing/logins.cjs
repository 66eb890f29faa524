// Logs in as it would on a hosted cluster.
const { Kafka, logLevel } = require("kafkajs");

async function main() {
  for (const mechanism of ["plain", "scram-sha-256", "scram-sha-512", "oauthbearer"]) {
    const oauthBearerProvider = async () => ({ value: "token" });
    const sasl = { mechanism, username: "shop", password: "secret", oauthBearerProvider };
    const admin = new Kafka({
      brokers: ["kafka:9092"],
      ssl: true,
      sasl,
      logLevel: logLevel.NOTHING,
    }).admin();
    await admin.connect();
    console.log(mechanism, (await admin.listTopics()).includes("orders"));
    await admin.disconnect();
  }
  process.exit(0);
}

main();
