/* Connects kafkajs to kafka-trial by turning each request into a call of the library. */
const net = require("node:net");
const readline = require("node:readline");
const { randomUUID } = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const { Kafka, AssignerProtocol, PartitionAssigners, logLevel } = require("kafkajs");

const [host, port] = process.env.TRIAL_ADDRESS.split(":");
const socket = net.connect({ host, port: Number(port), noDelay: true });
const write = (message) => socket.write(`${JSON.stringify(message)}\n`);

// Each table maps a Java setting to its kafkajs name and a function that converts the value.
// The function returns undefined for a value that kafkajs cannot honor.
const isTrue = (value) => value === "true";
const oneOf = (choices) => (value) => choices[value];
const COMMON = {
  "bootstrap.servers": ["brokers", (value) => value.split(",")],
  "client.id": ["clientId", String],
  "request.timeout.ms": ["requestTimeout", Number],
  "metadata.max.age.ms": ["metadataMaxAge", Number],
};
const PRODUCER = {
  ...COMMON,
  acks: ["acks", (value) => (value === "all" ? -1 : Number(value))],
  "enable.idempotence": ["idempotent", isTrue],
  "transactional.id": ["transactionalId", String],
  "transaction.timeout.ms": ["transactionTimeout", Number],
  "max.in.flight.requests.per.connection": ["maxInFlightRequests", Number],
  retries: ["retry", (value) => ({ retries: Number(value) })],
};
const CONSUMER = {
  ...COMMON,
  "auto.offset.reset": ["fromBeginning", oneOf({ earliest: true, latest: false })],
  "isolation.level": ["readUncommitted", (value) => value === "read_uncommitted"],
  "group.id": ["groupId", String],
  "enable.auto.commit": ["autoCommit", isTrue],
  "auto.commit.interval.ms": ["autoCommitInterval", Number],
  "session.timeout.ms": ["sessionTimeout", Number],
  "heartbeat.interval.ms": ["heartbeatInterval", Number],
  "max.poll.interval.ms": ["rebalanceTimeout", Number],
  "fetch.max.wait.ms": ["maxWaitTimeInMs", Number],
  "partition.assignment.strategy": [
    "partitionAssigners",
    oneOf({ roundrobin: [PartitionAssigners.roundRobin] }),
  ],
};

// An option is either a Java setting from the table, or a kafkajs name with a JSON value.
function translate(table, { config, options }) {
  const settings = { logLevel: process.env.DRIVER_LOG ? logLevel.DEBUG : logLevel.WARN };
  const ignored = [];
  for (const [name, text] of Object.entries(config)) {
    const value = table[name]?.[1](text);
    if (value === undefined) ignored.push(name);
    else settings[table[name][0]] = value;
  }
  for (const [name, text] of Object.entries(options)) {
    const [target, convert] = table[name] ?? [name, JSON.parse];
    settings[target] = convert(text);
  }
  return { settings, ignored };
}

// kafkajs never promises that a failed send was not written, so no error is definite.
function describe(error) {
  let root = error;
  while (root.cause) root = root.cause;
  const code = root.name === "KafkaJSRequestTimeoutError" ? "TIMEOUT" : (root.type ?? root.name);
  return { code, message: error.message };
}

async function untilConnected(connect) {
  for (;;) {
    try {
      return await connect();
    } catch (error) {
      console.error(`Connecting again after: ${error.message}`);
      await sleep(100);
    }
  }
}

async function createProducer(settings) {
  const producer = new Kafka(settings).producer(settings);
  await untilConnected(() => producer.connect());
  let transaction = null;
  const last = new Map();
  let sends = new Set(); // Those in flight, and all those of the open transaction.

  async function endTransaction(action) {
    await transaction[action]();
    transaction = null;
    sends = new Set();
  }

  return {
    async send({ topic, partition, key, value, headers: pairs }) {
      const headers = {};
      for (const [name, text] of pairs) (headers[name] ??= []).push(text);
      const messages = [{ partition, key, value, headers }];
      const target = transaction ?? producer;
      const result = Promise.allSettled([last.get(`${topic}-${partition}`)]).then(() =>
        target.send({ topic, messages, acks: settings.acks }),
      );
      last.set(`${topic}-${partition}`, result);
      sends.add(result);
      const [metadata] = await result.finally(() => transaction || sends.delete(result));
      return metadata?.baseOffset >= 0 ? { offset: Number(metadata.baseOffset) } : {};
    },
    flush: async () => void (await Promise.allSettled(sends)),
    "init-transactions": () => {}, // The first transaction() does this.
    "begin-transaction": async () => void (transaction = await producer.transaction()),
    // kafkajs leaves it to the application to await its sends, and to abort if one failed.
    async "commit-transaction"() {
      const failed = (await Promise.allSettled(sends)).find((send) => send.status === "rejected");
      if (failed) return { error: { ...describe(failed.reason), recovery: "abort" } };
      return endTransaction("commit");
    },
    "abort-transaction": () => Promise.allSettled(sends).then(() => endTransaction("abort")),
    close: () => void producer.disconnect().catch(console.error),
  };
}

// kafkajs reads only in a group, so assign uses a private one whose member gets these partitions.
const fixedAssigner = (partitions) => () => ({
  name: "fixed",
  protocol: ({ topics }) => ({
    name: "fixed",
    metadata: AssignerProtocol.MemberMetadata.encode({ version: 0, topics }),
  }),
  async assign({ members }) {
    const assignment = {};
    for (const { topic, partition } of partitions) (assignment[topic] ??= []).push(partition);
    const memberAssignment = AssignerProtocol.MemberAssignment.encode({ version: 0, assignment });
    return members.map(({ memberId }) => ({ memberId, memberAssignment }));
  },
});

async function createConsumer(settings, subscription) {
  const nameOf = ({ topic, partition }) => `${topic}-${partition}`;
  const positions = new Map(); // The offset after the last record that a poll returned.
  let consumer = null;
  let owned = [];
  let held = null; // The batch whose callback is waiting. kafkajs runs one at a time.
  let crash = null;
  let stopping = false;
  let wake = () => {};

  async function eachBatch({ batch, resolveOffset }) {
    if (stopping) return;
    const processed = await new Promise((resume) => {
      held = { batch, resume, returned: false };
      wake();
    });
    if (processed) resolveOffset(batch.messages.at(-1).offset);
  }

  function release() {
    held?.resume(held.returned);
    held = null;
  }

  function revoke() {
    if (owned.length > 0) write({ event: "revoked", partitions: owned });
    owned = [];
    positions.clear();
  }

  // Some rejoins have no REBALANCING event, so their revocation can only be reported here.
  function joined({ payload }) {
    revoke();
    owned = Object.entries(payload.memberAssignment).flatMap(([topic, partitions]) =>
      partitions.map((partition) => ({ topic, partition })),
    );
    write({ event: "assigned", partitions: owned });
  }

  async function start(topics, overrides) {
    const { fromBeginning, autoCommit, autoCommitInterval } = { ...settings, ...overrides };
    consumer = new Kafka(settings).consumer({ ...settings, ...overrides });
    const { GROUP_JOIN, REBALANCING, CRASH } = consumer.events;
    if (subscription) {
      consumer.on(GROUP_JOIN, joined);
      consumer.on(REBALANCING, revoke);
      consumer.on(CRASH, revoke);
    } else {
      consumer.on(GROUP_JOIN, () => {
        for (const position of positions.values()) consumer.seek(position);
      });
    }
    consumer.on(CRASH, ({ payload }) => {
      crash = { ...describe(payload.error), recovery: payload.restart ? "retry" : "close" };
      wake();
    });
    await untilConnected(async () => {
      await consumer.connect();
      await consumer.subscribe({ topics, fromBeginning });
    });
    stopping = false;
    await consumer.run({ eachBatch, eachBatchAutoResolve: false, autoCommit, autoCommitInterval });
  }

  async function close() {
    stopping = true;
    release();
    await consumer?.disconnect();
    if (subscription) revoke();
  }

  if (subscription) await start(subscription);
  return {
    async assign({ add = [], remove = [] }) {
      await close();
      const removed = remove.map(nameOf);
      for (const name of removed) positions.delete(name);
      owned = [...owned.filter((partition) => !removed.includes(nameOf(partition))), ...add];
      if (owned.length === 0) return;
      await start([...new Set(owned.map(({ topic }) => topic))], {
        groupId: `${settings.clientId}-${randomUUID()}`,
        partitionAssigners: [fixedAssigner(owned)],
        autoCommit: false,
        rebalanceTimeout: 1000, // After a crash, do not wait for this consumer's former self.
      });
    },
    async poll({ timeoutMs }) {
      if (held?.returned) release();
      if (!held && !crash) {
        await Promise.race([sleep(timeoutMs), new Promise((resolve) => (wake = resolve))]);
      }
      const reply = { records: [], error: crash };
      crash = null;
      if (!held) return reply;
      held.returned = true;
      const { topic, partition, messages } = held.batch;
      for (const message of messages) {
        const offset = Number(message.offset);
        const [key, value] = [message.key?.toString(), message.value?.toString()];
        reply.records.push({ topic, partition, offset, key, value });
        positions.set(nameOf(held.batch), { topic, partition, offset: String(offset + 1) });
      }
      return reply;
    },
    "commit-offsets": () => consumer.commitOffsets([...positions.values()]),
    close,
  };
}

let client = null;

async function perform(request) {
  if (request.op !== "producer" && request.op !== "consumer") return client[request.op](request);
  const isProducer = request.op === "producer";
  const { settings, ignored } = translate(isProducer ? PRODUCER : CONSUMER, request);
  client = await (isProducer ? createProducer(settings) : createConsumer(settings, request.topics));
  return { ignored };
}

async function main() {
  write({ protocol: 1 });
  for await (const line of readline.createInterface({ input: socket })) {
    const request = JSON.parse(line);
    const replied = perform(request)
      .catch((error) => ({ error: describe(error) }))
      .then((reply) => write({ id: request.id, ...reply }));
    if (request.op !== "send") await replied;
  }
}

main();
