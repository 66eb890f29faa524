"""A session with kafka-python: arguments are bootstrap servers, topic, and how many records."""

import sys

import kafka

servers, topic, count = sys.argv[1], sys.argv[2], int(sys.argv[3])
print("version", kafka.__version__, flush=True)

producer = kafka.KafkaProducer(bootstrap_servers=servers, acks="all", retries=1000, delivery_timeout_ms=90000)
for number in range(count):
    producer.send(topic, key=b"k", value=str(number).encode(), headers=[("h", b"1")]).get(timeout=90)
    print("sent", number, flush=True)
producer.close()

consumer = kafka.KafkaConsumer(
    topic,
    bootstrap_servers=servers,
    group_id=f"{topic}-readers",
    auto_offset_reset="earliest",
)
read = 0
for record in consumer:
    print("read", record.value.decode(), flush=True)
    read += 1
    if read == count:
        break
consumer.commit()
consumer.close()
