// Accepts orders over HTTP, charges each through a payment provider, and publishes an event.
// It retries failed requests without an idempotency key.
const { createServer } = require("node:http");
const { Kafka, logLevel } = require("kafkajs");

const kafka = new Kafka({
  brokers: process.env.KAFKA_BROKERS.split(","),
  logLevel: logLevel.ERROR,
});
const producer = kafka.producer();

async function pay(order) {
  for (;;) {
    try {
      const response = await fetch("https://api.payments.example/v1/charges", {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify({ order: order.id, amount: order.amount }),
        signal: AbortSignal.timeout(2_000),
      });
      if (response.ok) return await response.json();
    } catch (error) {
      console.log("retrying", order.id, error.message);
    }
    await new Promise((done) => setTimeout(done, 500));
  }
}

const server = createServer(async (request, response) => {
  const parts = [];
  for await (const part of request) parts.push(part);
  const order = JSON.parse(Buffer.concat(parts));
  const { id: charge } = await pay(order);
  await producer.send({ topic: "paid", messages: [{ key: order.id, value: charge }] });
  response.writeHead(201, { "Content-Type": "application/json" }).end(JSON.stringify({ charge }));
});

producer.connect().then(() => server.listen(3000));
