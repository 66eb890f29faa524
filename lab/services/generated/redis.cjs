// A minimal Redis client. Loading ioredis at every restart would take a quarter of the benchmark's time.
const socket = require("node:net").connect(6379, "redis");
const waiting = [];
let text = "";

/** Takes one reply from the lines, or returns undefined if it is incomplete. No value has a line break. */
function parse(lines) {
  const line = lines.shift();
  if (line === undefined) return undefined;
  const rest = line.slice(1);
  if (line[0] === "-") return new Error(rest);
  if (line[0] !== "$" && line[0] !== "*") return rest;
  if (rest === "-1") return null;
  if (line[0] === "$") return lines.shift();
  const parts = Array.from({ length: Number(rest) }, () => parse(lines));
  return parts.includes(undefined) ? undefined : parts;
}

socket.on("data", (bytes) => {
  text += bytes;
  for (;;) {
    const lines = text.split("\r\n");
    const unfinished = lines.pop();
    const reply = parse(lines);
    if (reply === undefined) return;
    text = [...lines, unfinished].join("\r\n");
    waiting.shift()(reply);
  }
});

module.exports = async (...words) => {
  const parts = words.map((word) => `$${String(word).length}\r\n${word}\r\n`);
  socket.write(`*${words.length}\r\n${parts.join("")}`);
  const reply = await new Promise((resolve) => waiting.push(resolve));
  if (reply instanceof Error) throw reply;
  return reply;
};
