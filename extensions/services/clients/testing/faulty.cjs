// A driver without a library. FAULT selects how it goes wrong.
const [host, port] = process.env.TRIAL_ADDRESS.split(":");
const fault = process.env.FAULT;
const REPLIES = {
  garbage: () => "hello",
  field: ({ id }) => JSON.stringify({ id, offset: "1" }),
  stranger: () => '{"id":999}',
  refusal: ({ id }) => JSON.stringify({ id, error: { code: "BAD", message: "no such option" } }),
  unprepared: (request) => (request.id === 1 ? REPLIES.refusal(request) : REPLIES.crash()),
  liar: ({ id, op }) => JSON.stringify(op === "send" ? { id, offset: id } : { id, ignored: ["x"] }),
  deaf: ({ id }) => JSON.stringify({ id, ignored: ["acks", "group.id", "x"] }),
  crash: () => {
    console.error("out of luck");
    process.exit(3);
  },
};

if (fault === "silent") setInterval(() => {}, 1000);
else {
  const socket = require("node:net").connect(Number(port), host);
  socket.write('{"protocol":1}\n');
  require("node:readline")
    .createInterface({ input: socket })
    .on("line", (line) => socket.write(`${REPLIES[fault](JSON.parse(line))}\n`));
}
