/**
 * A Python service repeats a record with another number in it. Its generators are seeded as it starts, so
 * neither a duration nor a random amount changes in a twin that gets other random numbers with the load.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { canCompile } from "../../extensions/runtime/native/testing/run-program.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";

const PYTHON = resolve("examples/python/.venv/bin/python");

const SCENARIO = `name: invoices
duration: 10s
topics: [{ name: orders, partitions: 1 }, { name: invoices, partitions: 1 }]
apps: [{ name: billing, command: [${JSON.stringify(PYTHON)}, billing.py] }]
services: [{ redis: 7 }]
producers: [{ topics: [orders], rate: 1, key: "{{id}}", value: '{"id":"{{id}}"}' }]
effects: learn
nemesis: { kinds: [kill], clients: only, after: 4s }`;

const serviceWith = (number) => `import json, os, random, socket, time
from confluent_kafka import Consumer, Producer

brokers = {"bootstrap.servers": os.environ["KAFKA_BROKERS"]}
producer = Producer(brokers)
consumer = Consumer({
    **brokers,
    "group.id": "billing",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "session.timeout.ms": 10000,
})
redis = socket.create_connection(("redis", 6379)).makefile("rwb")
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(1.0)
    if message is None or message.error():
        continue
    order = json.loads(message.value())["id"]
    started, started_at = time.monotonic(), time.time()
    redis.write(b"*1\\r\\n$4\\r\\nPING\\r\\n")
    redis.flush()
    redis.readline()
    producer.produce("invoices", json.dumps({"order": order, "number": ${number}}), order)
    producer.flush()
    consumer.commit(message, asynchronous=False)
`;

describe.skipIf(!canCompile || !existsSync(PYTHON))("a repeated record", () => {
  test.each([
    ["time.monotonic() - started", 0],
    ["random.randint(1, 9999)", 2],
    ["int(time.time() * 1000) % 977", 2],
    ...soakOnly(["round((time.time() - started_at) * 1000, 2)", 0]),
  ])("with the number %s exits with %i", async (number, expected) => {
    const folder = new TestFolder();
    onTestFinished(() => folder.remove());
    folder.write("trial.yaml", SCENARIO);
    folder.write("billing.py", serviceWith(number));
    const seed = "billing.commit-offset-of-orders.before";
    const { code, out } = await folder.trial("run", ".", "--seed", seed);
    expect(code, out).toBe(expected);
    expect(out.replace(/\s+/g, " ")).toContain("a repeat has another topic invoices.value.number");
  });
});
