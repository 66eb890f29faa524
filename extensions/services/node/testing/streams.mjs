// Relays orders as a stream, using the other client library.
import {
  Consumer,
  MessagesStreamModes,
  Producer,
  stringDeserializers,
  stringSerializers,
} from "@platformatic/kafka";

const machine = {
  clientId: process.env.HOSTNAME,
  bootstrapBrokers: process.env.KAFKA_BROKERS.split(","),
};
const producer = new Producer({ ...machine, serializers: stringSerializers });
const consumer = new Consumer({
  ...machine,
  groupId: "streams",
  deserializers: stringDeserializers,
});
const stream = await consumer.consume({
  topics: ["orders"],
  mode: MessagesStreamModes.EARLIEST,
  autocommit: true,
});
for await (const { key, value } of stream) {
  await producer.send({ messages: [{ topic: "charges", key, value: `charge ${value}` }] });
}
