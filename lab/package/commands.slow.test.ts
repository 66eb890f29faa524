/**
 * One end-to-end test of each command, through the built program. These tests need only Node, so the
 * commands that drive Java, Redis or git are tested up to the point where they need that tool. An audit
 * runs dozens of trials, which audit/audit.slow.test.ts does.
 */
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";

const BIN = resolve(import.meta.dirname, "../../bin/trial.js");
const cwd = mkdtempSync(join(tmpdir(), "trial-commands-"));
/** Each command starts with a cold JIT compiler, so the trial is as small as it can be. */
const SCENARIO = `
name: cut-off
description: The leader is cut off from its followers, and dies.
timeouts: fast
duration: 4s
cluster: { zookeeper: 1 }
topics: [{ name: orders }]
producers: [{ rate: 5 }]
consumers: [{}]
faults:
  - { partition: leader(orders-0), peers: brokers, at: 500ms, for: 1s }
  - { kill: leader(orders-0), at: 1400ms, for: 2500ms }
`;
const FAILING = "cut-off.yaml --seed 7 --variant acknowledge-before-commit";
const children: ReturnType<typeof spawn>[] = [];

function start(line: string, env = process.env) {
  const child = spawn(process.execPath, [BIN, ...line.split(" ")], { cwd, env });
  children.push(child);
  const output = { out: "", err: "" };
  child.stdout.setEncoding("utf8").on("data", (text) => (output.out += text));
  child.stderr.setEncoding("utf8").on("data", (text) => (output.err += text));
  const ended = new Promise<{ code: number | null } & typeof output>((done) => {
    child.once("close", (code) => done({ code, ...output }));
  });
  const printed = async (pattern: RegExp) => {
    await expect.poll(() => output.out + output.err, { timeout: 60_000 }).toMatch(pattern);
    return pattern.exec(output.out + output.err)?.[1] as string;
  };
  return { child, ended, printed };
}

async function text(line: string, code = 0, env = process.env): Promise<string> {
  const ended = await start(line, env).ended;
  expect(ended.code, ended.out + ended.err).toBe(code);
  return code === 64 ? ended.err : ended.out;
}

const json = async (line: string, code = 0) => JSON.parse(await text(`${line} --json`, code));

/** A served cluster that several commands use. */
let server: ReturnType<typeof start> | undefined;
const served = () => (server ??= start("serve --port 0 --control-port 0 --seed 1"));
const bootstrap = () => served().printed(/bootstrap +(\S+)/i);

beforeAll(async () => {
  writeFileSync(join(cwd, "cut-off.yaml"), SCENARIO);
  await text(`run ${FAILING} --out failure.json --history lossy.ndjson`, 1);
});

afterAll(() => {
  for (const child of children) child.kill("SIGKILL");
  rmSync(cwd, { recursive: true, force: true });
});

const COMMANDS: { readonly [command: string]: () => Promise<unknown> } = {
  async init() {
    mkdirSync(join(cwd, "mailer"));
    writeFileSync(join(cwd, "mailer/mail.py"), 'import kafka, os\nsend(os.environ["SENDER"])\n');
    expect(await text("init mailer")).toMatch(/mail is mail.py\s+No value +SENDER/);
    expect(readFileSync(join(cwd, "mailer/trial.yaml"), "utf8")).toContain("effects: learn");
    expect(await text("init mailer", 64)).toContain("mailer/trial.yaml exists");
  },
  async audit() {
    writeFileSync(join(cwd, "fast.properties"), "acks=1\nrequest.timeout.ms=5000\n");
    expect(await text("audit fast.properties --dry-run")).toMatch(/acks=1\s+\(fast.properties:1\)/);
  },
  async run() {
    const result = await json(
      "run cut-off.yaml --seed 1 --set producers[0].rate=40 --verify --history history.ndjson",
    );
    expect(result).toMatchObject({ verdict: "held", deterministic: true, violations: [] });
    expect(result.counts.acknowledged).toBeGreaterThan(100);
  },
  async campaign() {
    const summary = await json("campaign healthy --seeds 1..4 --workers 1 --set duration=2s");
    expect(summary).toMatchObject({ trials: 4, held: 4 });
  },
  async merge() {
    rmSync(join(cwd, "store/campaigns"), { recursive: true, force: true });
    for (const shard of ["1/2", "2/2"]) {
      await text(`campaign healthy --seeds 1..4 --shard ${shard} --workers 0 --set duration=2s`);
    }
    const journals = readdirSync(join(cwd, "store/campaigns")).map(
      (name) => `store/campaigns/${name}`,
    );
    expect(await json(`merge ${journals.join(" ")}`)).toMatchObject({ trials: 4, held: 4 });
  },
  async worker() {
    expect(await text("worker", 64)).toContain("--queue");
  },
  async odds() {
    expect(await text(`odds ${FAILING} --seeds 6..8 --workers 0`)).toMatch(/\b[123] of 3\b/);
  },
  async bisect() {
    expect(await text("bisect failure.json", 64)).toContain("--good");
  },
  async replay() {
    const { replay } = await json("replay failure.json", 1);
    expect(replay).toMatchObject({ sameFingerprint: true, sameVerdict: true });
  },
  async shrink() {
    const printed = await text("shrink failure.json --budget 500ms");
    const [scenario = "no scenario was named"] = /\bstore\/\S+\.yaml/.exec(printed) ?? [];
    expect(readFileSync(join(cwd, scenario), "utf8")).toMatch(/^name: /m);
  },
  async kafka() {
    const topics = `kafka topics --bootstrap-server ${await bootstrap()}`;
    await text(`${topics} --create --topic made --replication-factor 3`);
    expect(await text(`${topics} --list`)).toMatch(/^made$/m);
  },
  async rest() {
    const rest = start(`rest --bootstrap-server ${await bootstrap()} --port 0`);
    const response = await fetch(`${await rest.printed(/(http:\/\/[\w.]+:\d+)/)}/brokers`);
    expect(await response.json()).toEqual({ brokers: [1, 2, 3] });
    rest.child.kill("SIGTERM");
    expect((await rest.ended).code).toBe(0);
  },
  async fault() {
    const control = await served().printed(/control +(\S+)/i);
    expect(await text(`fault kill:\tb3 --control ${control}`)).toMatch(/kill.*b3/);
  },
  async serve() {
    const own = start("serve cut-off.yaml --port 0 --control-port 0 --seed 1");
    expect((await own.printed(/bootstrap +(\S+)/i)).split(",")).toHaveLength(3);
    own.child.kill("SIGINT");
    expect(await own.ended).toMatchObject({ out: expect.stringContaining("trial replay") });
  },
  async play() {
    await text("play second-broker --out play.html");
    expect(readFileSync(join(cwd, "play.html"), "utf8")).toContain('data-open="q=second-broker"');
  },
  async view() {
    await text("view failure.json --out report.html");
    expect(readFileSync(join(cwd, "report.html"), "utf8")).toMatch(/^<!doctype html>/i);
  },
  async explain() {
    expect(await text("explain NoAcknowledgedWriteLost")).toMatch(/acknowledged/);
  },
  async stories() {
    expect(await text("stories kip-279 --show")).toContain("b2: epoch 1 ends at 2");
  },
  async list() {
    expect(await text("list scenarios")).toMatch(/\bjepsen-2013\b[\s\S]*\bswarm\b/);
  },
  async schema() {
    expect(JSON.parse(await text("schema")).properties).toHaveProperty("topics");
  },
  async claims() {
    expect(await text("claims C-2 --seeds 1 --workers 0")).toMatch(/\bC-2\b/);
  },
  async variants() {
    const line =
      "variants --id acknowledge-before-commit --scenario cut-off.yaml --bases 1 --seeds 2 --workers 0";
    expect(await text(line)).toContain("acknowledge-before-commit");
  },
  async explore() {
    expect(await text("explore --set acks=1 --fail-on loss --faults 1", 1)).toMatch(/^VIOLATED /);
  },
  async compare() {
    const obstacle = process.platform === "linux" ? /JDK.*Maven/s : /real Kafka needs Linux/;
    expect(await text("compare kip-279", 64, { ...process.env, PATH: cwd })).toMatch(obstacle);
  },
  async check() {
    expect(await text("check lossy.ndjson", 1)).toContain("inconsistent-offsets");
  },
  async doctor() {
    const ended = await start("doctor", { ...process.env, PATH: cwd, JAVA_HOME: cwd }).ended;
    expect(ended.out).toMatch(/yes +The model.*no +Java services.*Docker or Podman/s);
  },
  async completion() {
    expect(await text("completion bash")).toMatch(/^complete .*trial/m);
  },
  async help() {
    const [everyday, , more] = (await text("help")).split("\n\n").slice(1);
    const listed = [
      "help",
      ...everyday.match(/(?<=^ {2})[a-z]+/gm),
      ...more.replace(/^.*:/gm, "").match(/[a-z]+/g),
    ];
    expect(listed.sort(), "each command needs a test here").toEqual(Object.keys(COMMANDS).sort());
  },
};

test.each(Object.entries(COMMANDS))("trial %s", async (_, run) => void (await run()));
