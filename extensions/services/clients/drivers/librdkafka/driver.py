"""The driver for librdkafka, through confluent-kafka. docs/reference/client-drivers.md has the protocol."""

import json
import os
import re
import socket
import threading

import confluent_kafka as kafka
from confluent_kafka import KafkaError, KafkaException, TopicPartition

SAME_NAME = """
    bootstrap.servers client.id acks enable.idempotence retries max.in.flight.requests.per.connection
    batch.size linger.ms delivery.timeout.ms retry.backoff.ms retry.backoff.max.ms reconnect.backoff.ms
    reconnect.backoff.max.ms metadata.recovery.strategy metadata.recovery.rebootstrap.trigger.ms
    socket.connection.setup.timeout.ms transactional.id transaction.timeout.ms isolation.level
    fetch.min.bytes fetch.max.bytes max.partition.fetch.bytes allow.auto.create.topics group.id
    group.protocol group.remote.assignor group.instance.id session.timeout.ms heartbeat.interval.ms
    max.poll.interval.ms enable.auto.commit auto.commit.interval.ms compression.type client.rack
    check.crcs connections.max.idle.ms enable.metrics.push
""".split()
OTHER_NAME = {
    "max.request.size": "message.max.bytes",
    "metadata.max.age.ms": "topic.metadata.refresh.interval.ms",
    "fetch.max.wait.ms": "fetch.wait.max.ms",
    "request.timeout.ms": "socket.timeout.ms",
}
RESETS = {"earliest": "earliest", "latest": "latest", "none": "error"}
# Where a consumer without a group starts, by librdkafka's values of auto.offset.reset.
STARTS = {
    **dict.fromkeys(("smallest", "earliest", "beginning"), kafka.OFFSET_BEGINNING),
    **dict.fromkeys(("largest", "latest", "end"), kafka.OFFSET_END),
}
# The driver passes these to the library's calls.
ARGUMENTS = ["max.block.ms", "max.poll.records"]
CODES = {
    "_MSG_TIMED_OUT": "TIMEOUT",
    "_TIMED_OUT": "TIMEOUT",
    "_TRANSPORT": "NETWORK_EXCEPTION",
    "_FENCED": "PRODUCER_FENCED",
    "NOT_LEADER_FOR_PARTITION": "NOT_LEADER_OR_FOLLOWER",
    "MSG_SIZE_TOO_LARGE": "MESSAGE_TOO_LARGE",
}

host, port = os.environ["TRIAL_ADDRESS"].split(":")
connection = socket.create_connection((host, int(port)))
writing = threading.Lock()


def write(message):
    with writing:
        connection.sendall(json.dumps(message).encode() + b"\n")


def describe(error):
    recovery = "close" if error.fatal() or error.code() == KafkaError._FATAL else "retry"
    if error.txn_requires_abort():
        recovery = "abort"
    code = CODES.get(error.name(), error.name().lstrip("_"))
    return {"code": code, "message": error.str(), "recovery": recovery}


def equivalent(name, value, config):
    """Returns librdkafka's properties for one of Kafka's settings, or None if it has none."""
    if name in ("session.timeout.ms", "heartbeat.interval.ms", "partition.assignment.strategy"):
        if config.get("group.protocol") == "consumer":
            return None
    if name == "delivery.timeout.ms" and "transactional.id" in config:
        if int(value) > int(config.get("transaction.timeout.ms", 60000)):
            return None
    if name == "partition.assignment.strategy":
        # Eager and cooperative assignors cannot be mixed.
        is_known = value == "cooperative-sticky" or "sticky" not in value
        return {name: value} if is_known else None
    if name == "auto.offset.reset":
        return {name: RESETS[value]} if value in RESETS else None
    if name == "buffer.memory":
        return {"queue.buffering.max.kbytes": max(1, int(value) // 1024)}
    if name == "request.timeout.ms" and "acks" in config:
        longest = int(config.get("transaction.timeout.ms", value))
        return {name: value, "socket.timeout.ms": min(int(value), longest)}
    if name in SAME_NAME or name in OTHER_NAME:
        return {OTHER_NAME.get(name, name): value}
    return {} if name in ARGUMENTS else None


def effective_config(request):
    return {**request["config"], **request["options"]}


def create(kind, request):
    """Returns the client and the names of the settings that it does not have."""
    config, effective = request["config"], effective_config(request)
    options = {name: value for name, value in request["options"].items() if name not in ARGUMENTS}
    translated = {name: equivalent(name, value, effective) for name, value in config.items()}
    while True:
        properties = {"debug": "all"} if os.environ.get("DRIVER_LOG") else {"log_level": 2}
        if kind is kafka.Consumer and "group.id" not in effective:
            # confluent-kafka requires a group, which a consumer that only assigns never joins.
            properties.update({"group.id": config["client.id"], "enable.auto.commit": False})
        for part in translated.values():
            properties.update(part or {})
        try:
            client = kind({**properties, **options})
            return client, [name for name, part in translated.items() if part is None]
        except KafkaException as exception:
            # An older version lacks some properties.
            unknown = re.search(r'No such configuration property: "(.*)"', exception.args[0].str())
            if unknown is None or translated.get(unknown[1]) is None:
                raise
            translated[unknown[1]] = None


class Producer:
    def __init__(self, request):
        self.client, self.ignored = create(kafka.Producer, request)
        self.timeout = int(effective_config(request).get("max.block.ms", 60000)) / 1000
        self.is_open = True
        threading.Thread(target=self.serve_callbacks, daemon=True).start()

    def serve_callbacks(self):
        while self.is_open:
            try:
                self.client.poll(1)
            except (KafkaException, SystemError):
                # A fatal error is raised here, and again by the application's next call.
                pass

    def send(self, request):
        def delivered(error, message):
            if error is not None:
                write({"id": request["id"], "error": describe(error)})
            else:
                write({"id": request["id"], "offset": message.offset()})

        fields = {name: request[name] for name in ("topic", "partition", "key", "value")}
        headers = [tuple(header) for header in request["headers"]]
        try:
            self.client.produce(**fields, headers=headers, on_delivery=delivered)
        except (KafkaException, BufferError) as exception:
            is_full = isinstance(exception, BufferError)
            error = KafkaError(KafkaError._QUEUE_FULL) if is_full else exception.args[0]
            write({"id": request["id"], "error": {**describe(error), "definite": True}})

    def flush(self, _):
        self.client.flush()

    def init_transactions(self, _):
        self.client.init_transactions(self.timeout)

    def begin_transaction(self, _):
        self.client.begin_transaction()

    def commit_transaction(self, _):
        self.client.commit_transaction(self.timeout)

    def abort_transaction(self, _):
        self.client.abort_transaction(self.timeout)

    def close(self, _):
        self.is_open = False
        self.client.purge(blocking=False)


class Consumer:
    def __init__(self, request):
        config = effective_config(request)
        self.client, self.ignored = create(kafka.Consumer, request)
        self.most = int(config.get("max.poll.records", 500))
        # Nothing is stored, so the library then reports that it has no offset.
        self.start = STARTS.get(config["auto.offset.reset"], kafka.OFFSET_STORED)
        self.has_rebalanced = False
        if "topics" in request:
            self.client.subscribe(
                request["topics"],
                on_assign=self.reporter("assigned"),
                on_revoke=self.reporter("revoked"),
                on_lost=self.reporter("lost"),
            )

    def reporter(self, event):
        def report(_, partitions):
            self.has_rebalanced = True
            names = [{"topic": one.topic, "partition": one.partition} for one in partitions]
            write({"event": event, "partitions": names})

        return report

    def assign(self, request):
        def listed(field):
            return [TopicPartition(one["topic"], one["partition"], self.start) for one in request[field]]

        self.client.incremental_unassign(listed("remove"))
        self.client.incremental_assign(listed("add"))

    def poll(self, request):
        """Waits for one record, and adds those that are ready."""
        records = []
        message = self.client.poll(request["timeoutMs"] / 1000)
        self.has_rebalanced = False
        while message is not None:
            if message.error() is not None:
                return {"records": records, "error": describe(message.error())}
            key, value = (None if part is None else part.decode() for part in (message.key(), message.value()))
            place = {"topic": message.topic(), "partition": message.partition(), "offset": message.offset()}
            records.append({**place, "key": key, "value": value})
            is_done = len(records) == self.most or self.has_rebalanced
            message = None if is_done else self.client.poll(0)
        return {"records": records}

    def commit_offsets(self, _):
        for partition in self.client.commit(asynchronous=False):
            if partition.error is not None:
                raise KafkaException(partition.error)

    def close(self, _):
        self.client.close()


def main():
    write({"protocol": 1})
    client = None
    for line in connection.makefile(encoding="utf-8"):
        request = json.loads(line)
        op = request["op"]
        if op == "send":
            client.send(request)
            continue
        try:
            if op in ("producer", "consumer"):
                client = (Producer if op == "producer" else Consumer)(request)
                reply = {"ignored": client.ignored}
            else:
                reply = getattr(client, op.replace("-", "_"))(request) or {}
        except KafkaException as exception:
            reply = {"error": describe(exception.args[0])}
        write({"id": request["id"], **reply})


main()
