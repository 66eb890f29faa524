// A test session using @platformatic/kafka. Arguments: bootstrap servers, topic, record count.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import {
  Consumer,
  MessagesStreamModes,
  ProduceAcks,
  Producer,
  stringDeserializers,
  stringSerializers,
} from "@platformatic/kafka";

const [servers, topic, count] = process.argv.slice(2);
const bootstrapBrokers = servers.split(",");
const manifest = new URL("../package.json", import.meta.resolve("@platformatic/kafka"));
console.log("version", JSON.parse(readFileSync(fileURLToPath(manifest), "utf8")).version);

const producer = new Producer({
  clientId: "writer",
  bootstrapBrokers,
  serializers: stringSerializers,
  autocreateTopics: true,
  retries: 100,
  retryDelay: 250,
});
for (let number = 0; number < Number(count); number++) {
  const message = { topic, key: "k", value: `${number}`, headers: { h: "1" } };
  await producer.send({ messages: [message], acks: ProduceAcks.ALL });
  console.log("sent", number);
}
await producer.close();

const consumer = new Consumer({
  clientId: "reader",
  groupId: `${topic}-readers`,
  bootstrapBrokers,
  deserializers: stringDeserializers,
  retries: 100,
  retryDelay: 250,
});
const stream = await consumer.consume({ topics: [topic], mode: MessagesStreamModes.EARLIEST });
let read = 0;
for await (const message of stream) {
  console.log("read", message.value);
  await message.commit();
  if (++read === Number(count)) break;
}
await consumer.close(true);
