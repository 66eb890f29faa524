// The same client as client.cjs, using @platformatic/kafka.
import {
  Consumer,
  MessagesStreamModes,
  Producer,
  stringDeserializers,
  stringSerializers,
} from "@platformatic/kafka";

const BATCH = Number(process.env.BATCH);
const machine = {
  clientId: process.env.HOSTNAME,
  bootstrapBrokers: process.env.KAFKA_BROKERS.split(","),
};
const producer = new Producer({ ...machine, serializers: stringSerializers });
const consumer = new Consumer({ ...machine, groupId: "bench", deserializers: stringDeserializers });
const mode = MessagesStreamModes.EARLIEST;
const stream = await consumer.consume({ topics: ["orders"], mode, autocommit: true });
stream.on("data", () => {});
let sent = 0;
const record = () => ({
  topic: "orders",
  key: `k${sent % 10}`,
  value: `${process.env.HOSTNAME} ${sent++}`,
});
setInterval(() => {
  producer.send({ messages: Array.from({ length: BATCH }, record) });
}, 10 * BATCH);
