/**
 * Faults that wait for a trigger, and faults that expand to several. These tests run whole
 * clusters.
 */
import { describe, expect, it } from "vitest";
import type { Roles } from "../../observe/state/roles.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { type Observation, Observers, type World } from "../../sim/index.ts";
import { Trial } from "../../trial/trial.ts";
import type { Fault } from "../plan.ts";
import { formatFault, planFromJson, planToJson, readFault } from "../schema.ts";
import { checkTrigger, FORMS, TriggerError, watchTrigger } from "./index.ts";

const HEAD = `
name: moments
description: x
timeouts: fast
duration: 15s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 20
`;

function run(faults: string, seed = "1") {
  const file = parseScenarioFile(`${HEAD}faults:\n${faults}`, "moments.yaml");
  const trial = new Trial({ scenario: resolveScenario(file, seed), seed });
  const result = trial.run();
  const from = trial.phases.find(({ name }) => name === "chaos")?.from ?? 0;
  return { trial, result, from, struck: result.plan.faults };
}

const isKind = (kind: string) => (fault: Fault) => fault.kind === kind;

describe("a fault that waits for a trigger", () => {
  it("is injected when the trigger fires, and is recorded as an explicit fault", () => {
    const { struck, result } = run(
      `  - { partition: followers(orders-0), peers: leader(orders-0), at: 2s, for: 8s }
  - { power-off: leader(orders-0), when: isr(orders-0) is 1, after: 50ms, for: 3s }`,
    );
    expect(struck.map(({ kind }) => kind)).toEqual(["partition", "power-off"]);
    const power = struck.find(isKind("power-off")) as Fault;
    expect(power.when).toBeUndefined();
    expect(power.target).toMatch(/^b\d$/);
    expect(result.goals).toContain("ISR shrank to one");
  });

  it("does nothing if the trigger never fires", () => {
    expect(run(`  - { kill: controller, when: isr(orders-0) is 1, for: 3s }`).struck).toEqual([]);
  });

  it("fires only from `at` on, and at most `repeat` times", () => {
    const { struck, from } = run(
      `  - { kill: leader(orders-0), at: 1s, for: 2s }
  - { kill: leader(orders-0), at: 6s, for: 2s }
  - { pause: controller, when: isr(orders-0) shrinks, at: 4s, repeat: 1, for: 100ms }`,
    );
    const pauses = struck.filter(isKind("pause"));
    expect(pauses.length).toBe(1);
    expect((pauses[0] as Fault).at).toBeGreaterThan(from + 6_000_000);
  });

  it("replays from its record", () => {
    const faults = `  - { kill: leader(orders-0), when: log(orders-0) reaches 30, after: 10ms, for: 4s }
  - { kill: leader(orders-0), when: leader(orders-0) changes, after: 1s, for: 3s }`;
    const { result, struck } = run(faults);
    expect(struck.length).toBe(2);
    const scenario = resolveScenario(parseScenarioFile(HEAD, "moments.yaml"), "1");
    const plan = planFromJson(JSON.parse(JSON.stringify(planToJson(result.plan))));
    const again = new Trial({ scenario, seed: "1", plan }).run();
    expect(again.fingerprint).toBe(result.fingerprint);
  });

  it.each([...FORMS].map(({ form }) => form))("is written and read: %s", (form) => {
    const read = readFault({ kill: "b1", when: form, after: "20ms", repeat: 2, for: "1s" });
    if (!("fault" in read)) throw new Error(JSON.stringify(read.problems));
    const { fault } = read;
    expect(planFromJson(planToJson({ faults: [fault] })).faults).toEqual([fault]);
    expect(formatFault(fault)).toContain(`after: 20ms, repeat: 2, for: 1s`);
  });

  it("rejects an unknown trigger", () => {
    expect(() => checkTrigger("isr(orders-0) shrink")).toThrow(TriggerError);
    expect(readFault({ kill: "b1", when: "controller change" })).toEqual({
      problems: [
        { field: "when", message: expect.stringContaining('Did you mean "controller changes"?') },
      ],
    });
  });
});

describe("triggers in the middle of an exchange", () => {
  const REPLICA = { topic: "orders", partition: 0 };

  /** How often the trigger has fired after each observation. */
  function counts(moment: string, facts: readonly Observation[]): number[] {
    const observers = new Observers();
    let times = 0;
    const fire = () => void times++;
    watchTrigger(moment, { world: { observers } as World, roles: {} as Roles }, fire);
    return facts.map((fact) => {
      observers.emit(fact, 0, 0);
      return times;
    });
  }
  const leads = (broker: number, leaderEpoch: number, logEndOffset: number) =>
    ({ kind: "BecameLeader", ...REPLICA, broker, leaderEpoch, logEndOffset }) as Observation;
  const follows = (broker: number, leaderEpoch: number, logEndOffset: number) =>
    ({ kind: "BecameFollower", ...REPLICA, broker, leaderEpoch, logEndOffset }) as Observation;

  it("a replica diverges, whichever broker learns of its role first", () => {
    const facts = [leads(2, 1, 10), follows(3, 1, 10), follows(1, 1, 12)];
    expect(counts("replica(orders-0) diverges", facts)).toEqual([0, 0, 1]);
    const others = [follows(1, 2, 12), follows(3, 2, 9), leads(2, 2, 10), follows(1, 1, 99)];
    expect(counts("replica(orders-0) diverges", others)).toEqual([0, 0, 1, 1]);
  });

  it("a replica refetches at its first append after a truncation", () => {
    const cut = { kind: "LogTruncated", ...REPLICA, broker: 1, from: 12, to: 10 } as Observation;
    const append = (broker: number) =>
      ({ kind: "LogAppended", ...REPLICA, broker, asLeader: false }) as Observation;
    const facts = [append(1), cut, append(3), append(1), append(1)];
    expect(counts("replica(orders-0) refetches", facts)).toEqual([0, 0, 0, 1, 1]);
  });

  it("a consumer is served, and a ZooKeeper server joins", () => {
    const served = [
      { kind: "FetchServed", ...REPLICA, partition: 1 },
      { kind: "FetchServed", ...REPLICA },
    ];
    expect(counts("consumer(orders-0) is served", served as Observation[])).toEqual([0, 1]);
    const states = ["LOOKING", "FOLLOWING", "LEADING"];
    const changes = states.map((state) => ({ kind: "ZkStateChanged", state }) as Observation);
    expect(counts("zk-server joins", changes)).toEqual([0, 1, 1]);
  });
});

describe("faults that expand to several", () => {
  it("swizzle: clogs one after another, ended in another order", () => {
    const { struck } = run("  - { swizzle: brokers, at: 2s, for: 2s, by: 1s }");
    const clogs = struck.filter(isKind("clog"));
    expect(clogs.map(({ target }) => target).sort()).toEqual(["b1", "b2", "b3"]);
    expect(new Set(clogs.map(({ at }) => at)).size).toBe(3);
  });

  it("rolling-restart: one graceful restart at a time", () => {
    const { struck, result } = run("  - { rolling-restart: brokers, at: 1s, for: 1s, by: 3s }");
    expect(struck.map(({ kind, target }) => `${kind} ${target}`)).toEqual([
      "stop b1",
      "stop b2",
      "stop b3",
    ]);
    expect(result.verdict).toBe("held");
    expect(result.goals).toContain("broker restarted in good order");
  });

  it("bridge: two halves that are both connected to one node", () => {
    const { struck } = run("  - { partition: brokers, shape: bridge, at: 2s, for: 3s }");
    const [cut] = struck as [Fault & { peers: string }];
    expect(struck.length).toBe(1);
    expect(cut.target).not.toBe(cut.peers);
    expect(`${cut.target} ${cut.peers}`).toMatch(/^b\d b\d$/);
  });
});

describe("crash points", () => {
  it.each([
    ["leader(orders-0)", "write", 5, "kill", "NodeKilled"],
    ["leader(orders-0)", "write", 3, "power-off", "NodePoweredOff"],
    ["zk-leader", "sync", 2, "kill", "NodeKilled"],
    ["zk-leader", "write", 2, "power-off", "NodePoweredOff"],
  ])("%s ends at a %s, the %d-th, by %s", (target, step, nth, by, kind) => {
    const faults = `  - { crash-point: ${target}, at: 2s, for: 6s, step: ${step}, nth: ${nth}, by: ${by} }
  - { kill: controller, at: 3s, for: 2s }`;
    const file = parseScenarioFile(`${HEAD}faults:\n${faults}`, "moments.yaml");
    const scenario = resolveScenario(file, "1");
    const ended: string[] = [];
    const runs = [1, 2].map(() =>
      new Trial({
        scenario,
        seed: "1",
        onWorld: ({ world }) =>
          world.observers.onAny((fact) => {
            if (fact.kind === kind) ended.push(kind);
          }),
      }).run(),
    );
    expect(ended.length).toBeGreaterThan(1);
    expect(runs[0]?.verdict).toBe("held");
    expect(runs[0]?.fingerprint).toBe(runs[1]?.fingerprint);
    expect(runs[0]?.plan.faults.find(isKind("crash-point"))?.target).toMatch(/^(b|zk)\d$/);
  });
});

describe("bit rot", () => {
  it("is found when the damaged log is read again", () => {
    const { struck, result } = run(
      `  - { bit-rot: followers(orders-0), at: 5s, entries: 3, directory: "kafka" }
  - { bit-rot: followers(orders-0), at: 5s, entries: 3 }
  - { kill: followers(orders-0), at: 6s, for: 1s }`,
    );
    expect(struck.filter(isKind("bit-rot")).length).toBe(4);
    expect(result.verdict).not.toBe("unknown");
  });
});
