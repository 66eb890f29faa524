// The kafkajs driver, whose messages are changed on their way to the trial. FAULT selects how.
const net = require("node:net");

const PARTITIONS = [{ topic: "orders", partition: 0 }];
const started = Date.now();
let batches = 0;

const isLate = () => Date.now() - started > 1500;
const remaining = () => started + 6000 - Date.now();

/** Counts the polls that return records, and loses the records of the third. */
function skip(message, send) {
  const isLost = message.records?.length > 0 && ++batches === 3;
  send(isLost ? { ...message, records: [] } : message);
}

const FAULTS = {
  skip,
  stray(message, send) {
    const hasRecords = message.records?.length > 0;
    if (hasRecords && batches === 3) send({ event: "assigned", partitions: PARTITIONS });
    // The revocation comes during a poll, whose records are still the member's.
    if (hasRecords && batches === 0) send({ event: "revoked", partitions: PARTITIONS });
    skip(message, send);
  },
  slow(message, send) {
    if (isLate() && remaining() > 0) setTimeout(send, remaining(), message);
    else send(message);
  },
  failing(message, send) {
    const fails = isLate() && remaining() > 0 && Object.keys(message).length === 1;
    send(fails ? { ...message, error: { code: "BROKEN" } } : message);
  },
  stuck(message, send) {
    if (!isLate()) send(message);
  },
};

const { connect } = net;
net.connect = (options) => {
  net.connect = connect;
  const socket = connect(options);
  const write = socket.write.bind(socket);
  const send = (message) => write(`${JSON.stringify(message)}\n`);
  socket.write = (line) => FAULTS[process.env.FAULT](JSON.parse(line), send);
  return socket;
};
require("../../../../examples/clients/kafkajs-driver.cjs");
