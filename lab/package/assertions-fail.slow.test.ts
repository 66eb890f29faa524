/** Plants a defect in the model for assertions that no variant reaches, and expects each to fail a trial. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { build } from "esbuild";
import { expect, it } from "vitest";

const STOP = "faults: [{ stop: b1, at: 500ms, for: 1s }]";
const HEARTBEATS = "quorum-controller/broker-control.ts";

/** Each replaces the expression `right` with `wrong`. `fields` are those of a scenario that reaches it. */
const DEFECTS = [
  {
    fails: "a transaction with a failed batch cannot commit",
    file: "producer/sender.ts",
    right: "this.#identity?.rejected(batch, errorCode, this.#hasRetries(batch))",
    wrong: "null",
    fields: `transfers: { count: 1, rate: 5 }
admin: [{ at: 1s, configure: orders, set: { max.message.bytes: 10 } }, { at: 2s, configure: orders, set: { max.message.bytes: 9000 } }]`,
  },
  {
    fails: "no unused offset outlasts offsets.retention.minutes",
    file: "coordinator/group-cleanup.ts",
    right: "now - since >= retentionMs",
    wrong: "false",
    fields: `consumers: [{ group: g }]
faults: [{ stop: c1, at: 2s, for: 2s }, { clock-jump: brokers, by: 2m, at: 3s }]`,
  },
  {
    fails: "an offset is looked up in the last segment that starts at or below it",
    file: "log/log.ts",
    right: "offset < this.#active.baseOffset",
    wrong: "false",
  },
  {
    fails: "exactly the ISR members start a leader epoch as caught up",
    file: "replica/partition.ts",
    right: "replica.inIsr ? now : 0",
    wrong: "now",
    fields: STOP,
  },
  {
    fails: "only a broker that has asked for it is told to shut down",
    file: HEARTBEATS,
    right: "this.#decide(broker, session, request)",
    wrong: "broker.fenced",
  },
  {
    fails: "a broker that asks to shut down may do so, or is in controlled shutdown",
    file: HEARTBEATS,
    right: "this.#beginShutdown(broker, session)",
    wrong: "null",
    fields: STOP,
  },
  {
    fails: "a heartbeat fences a broker only at its request",
    file: HEARTBEATS,
    right: "wantShutDown && !this.#partitions.leads(broker.id)",
    wrong: "true",
  },
];

/** Builds one copy of the product, in which `planted.index` selects the defect. */
async function productWith(planted) {
  const edit = ({ path }) => {
    let contents = readFileSync(path, "utf8");
    for (const [i, { file, right, wrong }] of DEFECTS.entries()) {
      if (!path.endsWith(file)) continue;
      expect(contents).toContain(right);
      contents = contents.replace(right, `(PLANTED.index === ${i} ? ${wrong} : ${right})`);
    }
    return { contents, loader: "ts" };
  };
  const filter = new RegExp(`model/.*(${DEFECTS.map(({ file }) => file).join("|")})$`);
  const contents =
    'export * from "../../src/trial/trial.ts"; export * from "../../lab/recount/scenarios.ts";';
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    ...{ bundle: true, write: false, platform: "node", packages: "external" },
    define: { "import.meta.url": JSON.stringify(import.meta.url) },
    plugins: [{ name: "plant", setup: (on) => on.onLoad({ filter }, edit) }],
  });
  const module = {};
  const load = new Function("module", "require", "PLANTED", outputFiles[0].text);
  load(module, createRequire(import.meta.url), planted);
  return module.exports;
}

const planted = { index: -1 };
const { runTrial, resolved } = await productWith(planted);

it.each(DEFECTS)("a defect fails $fails", (defect) => {
  const text = `name: defect\ndescription: A test.\nkafka: 4.4\ntimeouts: fast\nduration: 4s
cluster:
  controllers: 1
  config:
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    offsets.retention.minutes: 1
    offsets.retention.check.interval.ms: 200
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { segment.ms: 500 } }]
producers: [{ rate: 3 }]
${defect.fields ?? ""}`;
  const violationsWith = (index: number) => {
    planted.index = index;
    return runTrial({ scenario: resolved({ text, seed: "1" }), seed: "1" }).violations;
  };
  expect(violationsWith(-1)).toEqual([]);
  expect(JSON.stringify(violationsWith(DEFECTS.indexOf(defect)))).toContain(defect.fails);
});
