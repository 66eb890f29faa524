"""Shows that librdkafka's idempotent producer can write a record twice. See resent-in-new-epoch.md.

Two stand-ins for brokers on 127.0.0.1 lead one partition each. Like Kafka, they take a batch for a retry only if its
producer ID, epoch and sequence number are the same. The exit code is 0 if the acknowledged record was written once,
1 if it was written more often, and 2 if the run was inconclusive.
"""

import socketserver
import struct
import sys
import threading
import time

from confluent_kafka import Producer

PRODUCE, METADATA, API_VERSIONS, INIT_PRODUCER_ID = 0, 3, 18, 22
# Fetch is listed only because librdkafka infers the batch format from it.
VERSIONS = {PRODUCE: 3, 1: 4, METADATA: 1, INIT_PRODUCER_ID: 0}
PRODUCER_IN_BATCH = 43
DELIVERY_TIMEOUT = 8
ports = []
# The producer ID, epoch and sequence number of each batch in the log of partition 0.
log = []
responds = threading.Event()


def text(value):
    return struct.pack(">h", len(value)) + value.encode()


def metadata():
    """Returns version 1 of the response. Broker n leads partition n."""
    brokers = b"".join(struct.pack(">i", n) + text("127.0.0.1") + struct.pack(">ih", ports[n], -1) for n in (0, 1))
    partitions = b"".join(struct.pack(">hiiiiii", 0, n, n, 1, n, 1, n) for n in (0, 1))
    topic = struct.pack(">h", 0) + text("orders") + struct.pack(">bi", 0, 2) + partitions
    return struct.pack(">i", 2) + brokers + struct.pack(">ii", 0, 1) + topic


def produce(body):
    """Returns version 3 of the response, or None if it is lost. The request has one batch."""
    at = body.index(b"orders") + len("orders")
    _, partition, _ = struct.unpack_from(">iii", body, at)
    if partition == 1 and "--control" not in sys.argv:
        return None
    batch = struct.unpack_from(">qhi", body, at + 12 + PRODUCER_IN_BATCH)
    if partition == 0 and batch not in log:
        log.append(batch)
    if partition == 0 and not responds.is_set():
        return None
    offset = log.index(batch) if partition == 0 else 0
    return struct.pack(">i", 1) + text("orders") + struct.pack(">iihqqi", 1, partition, 0, offset, -1, 0)


def response_to(api, body):
    if api == API_VERSIONS:
        apis = b"".join(struct.pack(">hhhb", key, version, version, 0) for key, version in VERSIONS.items())
        return struct.pack(">hb", 0, len(VERSIONS) + 1) + apis + struct.pack(">ib", 0, 0)
    if api == INIT_PRODUCER_ID:
        return struct.pack(">ihqh", 0, 0, 7, 0)
    return metadata() if api == METADATA else produce(body)


class Broker(socketserver.StreamRequestHandler):
    def handle(self):
        while size := self.rfile.read(4):
            request = self.rfile.read(struct.unpack(">i", size)[0])
            api, _, correlation_id, length = struct.unpack_from(">hhih", request)
            response = response_to(api, request[10 + length :])
            if response is None:
                time.sleep(0.5)
                return
            self.wfile.write(struct.pack(">ii", len(response) + 4, correlation_id) + response)


def main():
    for _ in range(2):
        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Broker)
        server.daemon_threads = True
        ports.append(server.server_address[1])
        threading.Thread(target=server.serve_forever, daemon=True).start()
    settings = {"enable.idempotence": True, "delivery.timeout.ms": 1000 * DELIVERY_TIMEOUT, "log_level": 0}
    producer = Producer({**settings, "bootstrap.servers": f"127.0.0.1:{ports[0]}", "reconnect.backoff.max.ms": 200})
    errors = []
    producer.produce("orders", "times out", partition=1)
    time.sleep(DELIVERY_TIMEOUT - 2)
    producer.produce("orders", "is acknowledged", partition=0, on_delivery=lambda error, _: errors.append(error))
    time.sleep(5)
    responds.set()
    producer.flush(DELIVERY_TIMEOUT)
    if errors != [None]:
        print(f"INCONCLUSIVE: the second record was not acknowledged: {errors}")
        return 2
    for producer_id, epoch, sequence in log:
        print(f"orders-0 has the record from producer {producer_id}, epoch {epoch}, sequence {sequence}")
    print("BUG: one send was written more than once" if len(log) > 1 else "OK: it was written once")
    return 1 if len(log) > 1 else 0


sys.exit(main())
