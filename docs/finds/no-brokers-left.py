"""Shows that librdkafka can stay disconnected after a Metadata response without brokers. See no-brokers-left.md.

A stand-in for a broker on 127.0.0.1 lists itself, then no broker for two seconds, and then itself again. The exit
code is 0 if every consumer reconnected, 1 if one did not, and 2 if the run was inconclusive.
"""

import socketserver
import struct
import sys
import threading
import time

from confluent_kafka import Consumer, TopicPartition

METADATA, API_VERSIONS = 3, 18
CONSUMERS = [f"c{number}" for number in range(64)]
PATIENCE = 20
is_fenced = threading.Event()
# When each client last got a response that lists the broker, and which clients got one that lists none.
last_served, saw_none = {}, set()


def text(value):
    return struct.pack(">h", len(value)) + value.encode()


def metadata(client, port):
    """Returns version 1 of the response, for one topic whose partition has no leader."""
    if is_fenced.is_set():
        saw_none.add(client)
        brokers = struct.pack(">i", 0)
    else:
        last_served[client] = time.monotonic()
        brokers = struct.pack(">ii", 1, 1) + text("127.0.0.1") + struct.pack(">ih", port, -1)
    partition = struct.pack(">hiiiii", 5, 0, -1, 1, 1, 0)
    return brokers + struct.pack(">iih", -1, 1, 0) + text("orders") + struct.pack(">bi", 0, 1) + partition


class Broker(socketserver.StreamRequestHandler):
    def handle(self):
        while size := self.rfile.read(4):
            request = self.rfile.read(struct.unpack(">i", size)[0])
            api, _, correlation_id, length = struct.unpack_from(">hhih", request)
            if api == API_VERSIONS:
                body = struct.pack(">hbhhhbib", 0, 2, METADATA, 1, 1, 0, 0, 0)
            elif api == METADATA:
                body = metadata(request[10 : 10 + length].decode(), self.server.server_address[1])
            else:
                return
            self.wfile.write(struct.pack(">ii", len(body) + 4, correlation_id) + body)


def poll_for(consumers, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for consumer in consumers:
            consumer.poll(0)
        time.sleep(0.1)


def main():
    socketserver.TCPServer.request_queue_size = 2 * len(CONSUMERS)
    server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Broker)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    settings = {"bootstrap.servers": f"127.0.0.1:{server.server_address[1]}", "group.id": "g", "log_level": 0}
    consumers = [Consumer({**settings, "client.id": name}) for name in CONSUMERS]
    for consumer in consumers:
        consumer.assign([TopicPartition("orders", 0, 0)])
    poll_for(consumers, 4)
    if "--control" not in sys.argv:
        is_fenced.set()
    poll_for(consumers, 2)
    is_fenced.clear()
    healed = time.monotonic()
    poll_for(consumers, PATIENCE)
    if len(last_served) < len(CONSUMERS):
        print("INCONCLUSIVE: not every consumer connected")
        return 2
    stuck = [name for name in CONSUMERS if last_served[name] < healed]
    print(f"{len(saw_none)} of {len(CONSUMERS)} consumers got a response without brokers")
    print(f"BUG: {len(stuck)} sent nothing in the next {PATIENCE} seconds" if stuck else "OK: all are connected")
    return 1 if stuck else 0


sys.exit(main())
