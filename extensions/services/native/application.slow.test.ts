/** Tests commands as applications, in whole trials. Those in Python need the environment of `examples/python`. */

import { appendFileSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { EXTENSIONS } from "../../../entries/extensions.ts";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import {
  failureFile,
  formatFailureFile,
  parseFailureFile,
} from "../../../src/analysis/replay/failure-file.ts";
import { checkRepetition } from "../../../src/analysis/replay/repetition.ts";
import { shortened } from "../../../src/analysis/summary/format-outcome.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { Trial } from "../../../src/trial/trial.ts";
import { canCompile, compile } from "../../runtime/native/testing/run-program.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { changedDependencies } from "./dependencies.ts";

const PYTHON = resolve("examples/python/.venv/bin/python");
const temporary = temporaryFolder("commands");
afterAll(temporary.remove);
let projects = 0;

/** Runs one application in a new folder that has these files. */
function run(app: object | object[], files: { [path: string]: string } = {}, more: object = {}) {
  const folder = join(temporary.path, `project${++projects}`);
  for (const [path, text] of Object.entries({ "package.json": "{}", ...files })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode: 0o755 });
  }
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  const topics = [{ name: "orders", partitions: 1 }];
  const scenario = { name: "command", description: "A command.", duration: "5s", topics, ...more };
  const text = JSON.stringify({ ...scenario, apps: [app].flat() });
  const file = parseSource({ argument: "command", file: join(folder, "command.yaml"), text });
  const printed: string[] = [];
  const onWorld = ({ world }: Trial) => {
    world.observers.on("ApplicationPrinted", (line) => void printed.push(line.text));
  };
  const options = { scenario: resolveScenario(file, "1"), seed: "1", onWorld };
  return { result: runTrial(options), printed, folder, options };
}

const SENDS = `const producer = new (require("kafkajs").Kafka)({ brokers: ["kafka:9092"], logLevel: 0 }).producer();
const send = (value) => producer.connect()
  .then(() => producer.send({ topic: "orders", messages: [{ value }] }))
  .then(() => producer.disconnect())
  .then(() => console.log("sent", value));
`;

describe.skipIf(!canCompile)("a command", () => {
  it("starts through a shell script and npm", () => {
    const { result, printed } = run(
      { command: ["./start.sh"] },
      {
        "start.sh": "#!/bin/sh\nexport WORD=$(echo hello | tr a-z A-Z)\nexec npm start --silent\n",
        "package.json": '{ "scripts": { "start": "node service.js" } }',
        "service.js": `${SENDS}send(process.env.WORD);`,
      },
    );
    expect([result.verdict, result.why, printed]).toEqual(["held", null, ["sent HELLO"]]);
  });

  it.each([
    [["no-such-program"], /apps\[0\]\.command: "no-such-program" is not on the PATH$/],
    [["python3 service.py"], /Each argument must be its own item/],
    [["./missing"], /apps\[0\]\.command: no file .*missing$/],
    ["python3 service.py", /apps\[0\]\.command: expected/],
  ])("is rejected if it is %j", (command, message) => {
    expect(() => run({ command })).toThrow(message);
  });

  it("starts in the working directory if its scenario was stored by shrinking", () => {
    const text =
      "name: a\ndescription: A.\ntopics: [{ name: a }]\napps: [{ command: [sh], module: . }]";
    const folderFrom = (file: string) =>
      resolveScenario(parseSource({ argument: file, file, text }), "1").scenario.apps[0]?.module;
    expect([folderFrom("store/a/1/scenario.yaml"), folderFrom("docs/a.yaml")]).toEqual([
      ".",
      "docs",
    ]);
  });

  it("makes the trial inconclusive if it does what is not supported", () => {
    const { result } = run({ command: ["sh", "-c", "mkfifo pipe || true"], name: "shop" });
    expect([result.verdict, result.why]).toEqual([
      "unknown",
      "shop1 cannot be simulated: mkfifo created the named pipe pipe, which is not supported",
    ]);
  });

  it("has its dependencies recorded, so that a change can be named", () => {
    const { result, folder } = run({ command: ["sh", "main.sh"] }, { "main.sh": "true\n" });
    const text = formatFailureFile(failureFile(result, { version: "1", build: "1" }));
    const { dependencies = {} } = parseFailureFile(text, "failure.json");
    expect(Object.keys(dependencies).join()).toMatch(/libc\.so.*main\.sh/);
    expect(changedDependencies(dependencies, folder)).toEqual([]);
    appendFileSync(join(folder, "main.sh"), "true\n");
    expect(changedDependencies(dependencies, folder)).toEqual(["main.sh"]);
  });

  it("depends on the files that it only looked for, measured or listed", () => {
    const script = "test -e local.conf; test -s blob; ls jobs";
    const { result, folder } = run({ command: ["sh", "-c", script] }, { blob: "", "jobs/a": "" });
    for (const name of ["local.conf", "blob", "jobs/b"]) writeFileSync(join(folder, name), "new");
    const changes = [false, true].map((differs) =>
      changedDependencies(result.dependencies ?? {}, folder, differs),
    );
    const files = ["blob", "local.conf (new)"];
    expect(changes).toEqual([files, [...files, "the names in jobs/"]]);
  });

  it("sees neither the dates nor the bytecode that a checkout changes", () => {
    const files = { "a.py": "", "__pycache__/a.pyc": "" };
    const { printed } = run(
      { command: ["sh", "-c", "stat -c %Y a.py; ls -d _* 2>/dev/null; true"] },
      files,
    );
    expect(printed).toEqual(["1767225600"]);
  });

  it("is inconclusive if it stops repeating after a restart", () => {
    const program = compile("machine.c", temporary.path);
    const script = `test -e ~/started && exec ${program} asks-cpu; echo >~/started; sleep 9`;
    const faults = [{ kill: "shop1", at: "1s", for: "1s" }];
    const { result } = run(
      { command: ["sh", "-c", script], name: "shop", ready: "0s" },
      {},
      { faults },
    );
    expect(result.why).toMatch(/^shop1 cannot be simulated: it does not repeat/);
  });

  it("is inconclusive if it stops repeating under a fault, after it has repeated without", () => {
    const program = compile("machine.c", temporary.path);
    const script = `sleep 2; echo >~/file || ${program} asks-cpu`;
    const app = {
      command: ["sh", "-c", script],
      name: "shop",
      ready: "0s",
      module: temporary.path,
    };
    const faults = [{ "disk-full": "shop1", at: "1s", for: "3s" }];
    expect(run(app).result.why).toMatch(/^nothing was tested/);
    expect(run(app, {}, { faults }).result.why).toMatch(/^shop1 cannot .* it does not repeat/);
  });

  it("gets a warning if its violation does not repeat", () => {
    const files = {
      "main.sh": "sleep 1",
      "check.mjs": "export default () => { throw new Error('no'); };",
    };
    const { result, options, folder } = run({ command: ["sh", "main.sh"] }, files, {
      checks: ["./check.mjs"],
    });
    checkRepetition(result, { ...options, extensions: EXTENSIONS });
    expect([result.verdict, result.warnings]).toEqual(["violated", []]);
    writeFileSync(join(folder, "main.sh"), "sleep 2");
    checkRepetition(result, { ...options, extensions: EXTENSIONS });
    expect(result.warnings).toEqual([
      expect.stringMatching(/second run of the seed went differently/),
    ]);
  });

  it("is not said to have an empty disk if bit rot misses it", () => {
    const app = { command: ["sh", "-c", "echo a >~/file; sleep 3"], name: "shop", ready: "0s" };
    const { result } = run(app, {}, { faults: [{ "bit-rot": "shop1", at: "1s" }] });
    expect(JSON.stringify(result.requirements)).toMatch(
      /it is not simulated for the files of shop1/,
    );
  });

  it("has the features named that it asked for in vain", () => {
    const script = `cat /dev/ptmx; ${compile("machine.c", temporary.path)} asks-for-flags`;
    expect(run({ command: ["sh", "-c", script], name: "shop" }).result.limits).toEqual([
      "shop asked for what is not simulated: pseudoterminals, O_TMPFILE, the flags of preadv2 and pwritev2",
    ]);
  });
});

describe.skipIf(!canCompile)("a Node module", () => {
  it("runs on the real node if it uses worker threads, and the result says so", () => {
    const worker = `const { Worker } = require("node:worker_threads");
      new Worker("require('node:worker_threads').parentPort.postMessage('done')", { eval: true }).on("message", send);`;
    const { result, printed } = run({ module: "./shop.js" }, { "shop.js": SENDS + worker });
    expect([result.verdict, printed]).toEqual(["held", ["sent done"]]);
    expect(result.notes).toEqual(["shop runs on the real node, because it uses worker threads"]);
  });

  it("stays in this process if it can do without its add-on", () => {
    const optional = 'try { require("./fast.node"); } catch { send("slowly"); }';
    const { result } = run(
      { module: "./shop.js" },
      { "shop.js": SENDS + optional, "fast.node": "" },
    );
    expect([result.verdict, result.scenario.apps[0]?.command]).toEqual(["held", undefined]);
  });
});

describe.skipIf(!canCompile || !existsSync(PYTHON))("a Python program", () => {
  const python = (code: string, env: object = {}, more: object = {}) =>
    run({ command: [PYTHON, "shop.py"], env }, { "shop.py": code }, more);
  const producing = (settings: string) => `import os, confluent_kafka
producer = confluent_kafka.Producer({"bootstrap.servers": "kafka:9092", ${settings}})
producer.produce("orders", "one", on_delivery=lambda error, _: print("error:", error))
producer.flush()`;
  const scram = (password: string) =>
    producing(`"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-256",
      "sasl.username": "shop", "sasl.password": ${password}`);

  it("uses multiprocessing with each start method", () => {
    const { printed } = python(`import multiprocessing
if __name__ == "__main__":
    for method in "fork", "spawn", "forkserver":
        with multiprocessing.get_context(method).Pool(2) as pool:
            print(sum(pool.map(abs, range(-9, 0))))`);
    expect(printed).toEqual(["45", "45", "45"]);
  });

  it.each([
    ["delete", "full", true],
    ["wal", "full", true],
    ["wal", "off", false],
  ])("with SQLite in mode %s and synchronous=%s keeps its commits: %s", (mode, syncs, keeps) => {
    const code = `import sqlite3, time
db = sqlite3.connect("shop.db", isolation_level=None)
db.executescript("pragma journal_mode=${mode}; pragma synchronous=${syncs}; create table if not exists t (n)")
print("found", db.execute("select count(*) from t").fetchone()[0])
for n in range(1, 21):
    db.execute("insert into t values (?)", [n])
    print("committed", n)
    time.sleep(0.1)`;
    const faults = [{ "power-off": "shop1", at: "1s", for: "1s", unsynced: "lost" }];
    const { printed } = python(code, {}, { faults });
    const restart = printed.findLastIndex((line) => line.startsWith("found"));
    const [committed, found] = printed.slice(restart - 1).map((line) => Number(line.split(" ")[1]));
    expect(committed).toBeGreaterThan(3);
    expect((found as number) >= (committed as number)).toBe(keeps);
  });

  it("logs in with SCRAM if its password is in env, and is told so otherwise", () => {
    expect(python(scram('os.environ["SECRET"]'), { SECRET: "s3" }).printed).toEqual([
      "error: None",
    ]);
    expect(python(scram('"written in the code"')).result.why).toMatch(
      /in env, or set sasl.mechanism/,
    );
  });

  it("is not called idle if another application uses it over plain TCP", () => {
    const files = {
      "price.py": `import socket
listener = socket.create_server(("0.0.0.0", 7000))
while True: listener.accept()[0].sendall(b"9")`,
      "shop.py": `import socket, time
time.sleep(1)
socket.create_connection(("price", 7000)).recv(1)
${producing("")}`,
    };
    const { result } = run(
      ["price.py", "shop.py"].map((file) => ({ command: [PYTHON, file] })),
      files,
    );
    expect([result.verdict, result.why]).toEqual(["held", null]);
  });

  const serving = (address: string, calls: string) =>
    run(
      ["price.py", "shop.py"].map((file) => ({ command: [PYTHON, file], ready: "0s" })),
      {
        "price.py": `import socket
listener = socket.create_server(("${address}", 7000))
while True:
    client, (peer, _) = listener.accept()
    client.sendall(peer.encode())`,
        "shop.py": `import socket, time
time.sleep(1)
def call(host):
    try: return socket.create_connection((host, 7000)).recv(99).decode()
    except ConnectionRefusedError: return "refused"
print(${calls})`,
      },
    );

  it("that listens on a loopback address is reached as localhost, and not by name", () => {
    const { result, printed } = serving(
      "127.0.0.1",
      '*map(call, ["price", "price1", "localhost"])',
    );
    expect(printed).toEqual(["refused refused 127.0.0.1"]);
    expect(result.limits?.join()).toMatch(/^price1 listens only on 127.0.0.1:7000, so it refused/);
  });

  it("has one address for its peers, the hosts file and DNS", () => {
    const query = String.raw`b"id\1\0\0\1" + bytes(6) + b"\6price1\0\0\1\0\1"`;
    const { printed } = serving(
      "0.0.0.0",
      `call("price"), *map(socket.gethostbyname, ["shop", "shop1", "price", "price1"]),
      (dns := socket.socket(type=socket.SOCK_DGRAM)).sendto(${query}, ("10.255.255.53", 53))
      and socket.inet_ntoa(dns.recv(99)[-4:]), socket.create_connection(("price", 7000)).getpeername()[0]`,
    );
    const [shop, , , price] = printed.join().split(" ");
    expect(printed).toEqual([[shop, shop, shop, price, price, price, price].join(" ")]);
    expect([shop, price].join(" ")).toMatch(/^10\.0\.0\.\d+ 10\.0\.0\.\d+$/);
  });

  it("is not said to wait for requests on a port that it closed at once", () => {
    const code = 'import socket, time\nsocket.create_server(("", 0)).close()\ntime.sleep(1e5)';
    expect(python(code).result.why).toMatch(/^shop1 never sent or read a record/);
  });

  it("is told which setting to change if it uses TLS", () => {
    const { result } = python(producing('"security.protocol": "SSL"'));
    expect(result.why).toMatch(/^shop1 uses TLS with kafka:9092.*security\.protocol to PLAINTEXT/);
    expect(shortened(result.why ?? "")).toBe(result.why);
  });
});
