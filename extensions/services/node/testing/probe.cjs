// Prints one line per Node feature. The output must be the same in Node and in a trial.
const { EventEmitter, on, once } = require("node:events");
const { PassThrough, Readable, Transform } = require("node:stream");
const { pipeline } = require("node:stream/promises");
const { text } = require("node:stream/consumers");
const { promisify } = require("node:util");
const fs = require("node:fs");
const http = require("node:http");
const net = require("node:net");
const path = require("node:path");
const readline = require("node:readline");
const zlib = require("node:zlib");

const say = (what, ...words) => console.log(what, ...words.map((word) => JSON.stringify(word)));

const GLOBALS =
  "AbortController AbortSignal Blob BroadcastChannel Buffer CompressionStream DOMException Event EventTarget FormData " +
  "Headers MessageChannel MessagePort ReadableStream Request Response TextDecoder TextDecoderStream TransformStream URL " +
  "WritableStream atob btoa clearTimeout crypto fetch performance queueMicrotask structuredClone";
const MODULES =
  "assert async_hooks buffer child_process cluster console constants crypto dgram diagnostics_channel dns dns/promises " +
  "domain events fs fs/promises http http2 https inspector module net os path perf_hooks process punycode querystring " +
  "readline readline/promises stream stream/consumers stream/promises stream/web string_decoder timers " +
  "timers/promises tls trace_events tty url util util/types v8 vm worker_threads zlib";

function names() {
  say(
    "globals",
    GLOBALS.split(" ").filter((name) => globalThis[name] === undefined),
  );
  const missing = MODULES.split(" ").filter((name) => {
    try {
      require(`node:${name}`);
    } catch {
      return true;
    }
    return false;
  });
  say("modules", missing);
  const { exec } = require("node:child_process");
  const { globalPaths } = require("node:module");
  say(
    "functions",
    typeof promisify(exec),
    Array.isArray(globalPaths),
    Object.keys(require.extensions),
    path.relative(process.cwd(), __filename),
  );
}

async function modules() {
  const { pathToFileURL } = require("node:url");
  const url = pathToFileURL(path.join(__dirname, "project/quoted.mjs"));
  say("import", typeof (await import(url)));
  say("waited", (await import("./project/uses-late.mjs")).seen);
}

// The features that loggers and tracing agents rely on.
async function instruments() {
  const Stream = require("node:stream");
  say("stream", Stream === Stream.Stream, "_readableState" in new Stream());
  say("process", String(process), process.getBuiltinModule("node:stream") === Stream);
  await Promise.reject("handled by a function of Node").catch(console.log);
  const { error, status } = require("node:child_process").spawnSync("./no-such-program");
  say("spawn", error instanceof Error, status);
  const storage = new (require("node:async_hooks").AsyncLocalStorage)();
  for (const later of [setTimeout, process.nextTick, queueMicrotask]) {
    const stored = () => new Promise((done) => later(() => done(storage.getStore())));
    say("storage", await storage.run("request", stored), storage.getStore());
  }
  storage.disable();
  say("clock", Date.now() > Date.UTC(2020), performance.timeOrigin > Date.UTC(2020));
  say("stack", /^Error: here\n {4}at instruments /.test(new Error("here").stack));
}

async function time() {
  const began = Date.now();
  say("sleeps", (await promisify(setTimeout)(60, "value")) ?? null, Date.now() - began >= 59);
  const signal = AbortSignal.timeout(20);
  await once(signal, "abort");
  say("aborts", signal.aborted, signal.reason.name, signal.reason instanceof Error);
  const either = AbortSignal.any([new AbortController().signal, AbortSignal.abort("why")]);
  say("either", either.aborted, either.reason);
}

async function streams() {
  const upper = new Transform({
    transform: (chunk, _, done) => done(null, String(chunk).toUpperCase()),
  });
  const through = new PassThrough();
  await pipeline(Readable.from(["a", "b"]), upper, zlib.createGzip(), zlib.createGunzip(), through);
  say("pipeline", await text(through));
  const file = path.join(process.cwd(), "probe-of-streams.txt");
  await pipeline(Readable.from(["one\ntwo\n", "three"]), fs.createWriteStream(file));
  const lines = [];
  for await (const line of readline.createInterface({ input: fs.createReadStream(file) }))
    lines.push(line);
  fs.unlinkSync(file);
  say("lines", lines, fs.existsSync(file));
  const entries = fs.readdirSync(__dirname, { withFileTypes: true });
  say(
    "folder",
    entries.find(({ name }) => name === "project")?.isDirectory(),
    entries.some((one) => one.isFile()),
  );
  const emitter = new EventEmitter();
  setTimeout(() => emitter.emit("tick", 1), 1);
  for await (const [tick] of on(emitter, "tick")) {
    say("tick", tick);
    break;
  }
  const web = new ReadableStream({
    start(controller) {
      controller.enqueue("wide");
      controller.close();
    },
  });
  const { value } = await web.pipeThrough(new TextEncoderStream()).getReader().read();
  say("web", value.length);
}

async function messages() {
  const { port1, port2 } = new MessageChannel();
  port2.on?.("message", () => {});
  const got = new Promise((done) => {
    port2.onmessage = ({ data }) => done(data);
  });
  port1.postMessage({ a: [1] });
  say("message", await got);
  port1.close();
  port2.close?.();
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode("abc"));
  say("digest", Buffer.from(digest).toString("hex").slice(0, 16));
  const algorithm = { name: "HMAC", hash: "SHA-256" };
  const key = await crypto.subtle.importKey("raw", Buffer.from("key"), algorithm, false, [
    "sign",
    "verify",
  ]);
  const signature = await crypto.subtle.sign("HMAC", key, Buffer.from("text"));
  say("signed", await crypto.subtle.verify("HMAC", key, signature, Buffer.from("text")));
}

async function sockets() {
  const server = net.createServer((socket) => socket.pipe(socket));
  await new Promise((done) => server.listen(0, done));
  const socket = net.connect(server.address().port, "localhost");
  socket.end("echo");
  say("socket", await text(socket));
  server.close();
  await once(server, "close");
  const refused = net.connect(server.address()?.port ?? 1, "localhost");
  const [error] = await new Promise((done) => refused.on("error", (...words) => done(words)));
  say("refused", error.code, error.syscall);
}

const NOT_COMPARED = ["date", "keep-alive"];

async function web() {
  const server = http.createServer(async (request, response) => {
    const body = await text(request);
    if (request.url === "/slow") return;
    if (request.url === "/parts") {
      response.write("part 1, ");
      setTimeout(() => response.end("part 2"), 5);
      return;
    }
    response.writeHead(201, { "Content-Type": "application/json", "Set-Cookie": ["a=1", "b=2"] });
    response.end(
      JSON.stringify({
        method: request.method,
        url: request.url,
        body,
        type: request.headers["content-type"],
      }),
    );
  });
  await new Promise((done) => server.listen(0, done));
  const address = `http://localhost:${server.address().port}`;
  const agent = new http.Agent({ keepAlive: true });
  for (const [way, method] of [
    ["/first?x=1", "POST"],
    ["/parts", "GET"],
  ]) {
    const answer = await new Promise((done, failed) => {
      const request = http.request(
        address + way,
        { method, agent, headers: { "Content-Type": "text/plain" } },
        done,
      );
      request.on("error", failed);
      request.end(method === "POST" ? "ünï" : undefined);
    });
    const headers = Object.entries(answer.headers).filter(([name]) => !NOT_COMPARED.includes(name));
    say("http", answer.statusCode, answer.statusMessage, headers, await text(answer));
  }
  const posted = await fetch(`${address}/second`, {
    method: "POST",
    body: new URLSearchParams({ a: "1" }),
  });
  say("fetch", posted.status, posted.ok, posted.headers.get("content-type"), await posted.json());
  const slow = await fetch(`${address}/slow`, { signal: AbortSignal.timeout(50) }).catch(
    (error) => error,
  );
  say("late", slow.name);
  agent.destroy();
  server.closeAllConnections();
  await new Promise((done) => server.close(done));
  const nobody = await fetch("http://localhost:1").catch((error) => error);
  say("nobody", nobody.message);
}

async function lockFiles() {
  const folder = fs.mkdtempSync(path.join(require("node:os").tmpdir(), "probe-"));
  const file = path.join(folder, "lock");
  const handle = await fs.promises.open(file, "wx");
  const { bytesWritten } = await handle.write("one");
  await handle.writeFile("two");
  await handle.sync();
  say("handle", bytesWritten, (await handle.stat()).size);
  await handle.close();
  say("locked", await fs.promises.writeFile(file, "", { flag: "wx" }).catch(({ code }) => code));
  const before = fs.lstatSync(file).mtimeMs;
  await new Promise((later) => setTimeout(later, 50));
  fs.truncateSync(file, 4);
  fs.writeFileSync(file, "!", { flag: "a" });
  say("changed", fs.readFileSync(file, "utf8"), fs.statSync(file).mtimeMs > before);
  fs.rmSync(folder, { recursive: true });
}

process.once("beforeExit", (code) => {
  say("before the exit", code);
  setTimeout(() => say("a little more"), 1);
});
process.on("exit", (code) => say("exit", code));

(async () => {
  names();
  // AbortSignal timeouts do not keep the process alive.
  const alive = setInterval(() => {}, 1000);
  for (const part of [modules, instruments, time, streams, lockFiles, messages, sockets, web]) {
    await part().catch((error) =>
      say(`${part.name} fails`, String(error?.stack ?? error).slice(0, 600)),
    );
  }
  clearInterval(alive);
})();
