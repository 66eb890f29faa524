"""A session with confluent-kafka: arguments are bootstrap servers, topic, and how many records."""

import sys

import confluent_kafka

servers, topic, count = sys.argv[1], sys.argv[2], int(sys.argv[3])
print("version", confluent_kafka.__version__, flush=True)


def acknowledged(error, record):
    if error is not None:
        sys.exit(f"not sent: {error}")
    print("sent", record.value().decode(), flush=True)


producer = confluent_kafka.Producer({"bootstrap.servers": servers, "enable.idempotence": True})
for number in range(count):
    producer.produce(topic, key="k", value=str(number), headers={"h": "1"}, callback=acknowledged)
    producer.flush(90)

consumer = confluent_kafka.Consumer(
    {"bootstrap.servers": servers, "group.id": f"{topic}-readers", "auto.offset.reset": "earliest"}
)
consumer.subscribe([topic])
read = 0
while read < count:
    record = consumer.poll(90)
    if record is None or record.error():
        sys.exit(f"not read: {record and record.error()}")
    print("read", record.value().decode(), flush=True)
    read += 1
consumer.commit(asynchronous=False)
consumer.close()

own = f"{topic}-transactions"
producer = confluent_kafka.Producer({"bootstrap.servers": servers, "transactional.id": topic})
producer.init_transactions(90)
for value in ("kept", "dropped", "last"):
    producer.begin_transaction()
    producer.produce(own, value=value)
    producer.flush(90)
    if value == "dropped":
        producer.abort_transaction(90)
    else:
        producer.commit_transaction(90)
consumer = confluent_kafka.Consumer(
    {"bootstrap.servers": servers, "group.id": f"{own}-readers", "auto.offset.reset": "earliest"}
)
consumer.subscribe([own])
for _ in range(2):
    print("committed", consumer.poll(90).value().decode(), flush=True)
consumer.close()
