"""A member with group.protocol=consumer: arguments are bootstrap servers, topic, and how many records."""

import sys

import confluent_kafka

servers, topic, count = sys.argv[1], sys.argv[2], int(sys.argv[3])
consumer = confluent_kafka.Consumer(
    {
        "bootstrap.servers": servers,
        "group.id": topic,
        "group.protocol": "consumer",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
consumer.subscribe([topic], on_assign=lambda _, partitions: print("assigned", len(partitions), flush=True))
for _ in range(count):
    record = consumer.poll(90)
    if record is None or record.error():
        sys.exit(f"not read: {record and record.error()}")
    for attempt in range(5):
        try:
            consumer.commit(record, asynchronous=False)
            break
        except confluent_kafka.KafkaException as error:
            print(error, file=sys.stderr)
    else:
        sys.exit("not committed")
    print("read", record.value().decode(), flush=True)
consumer.close()
