import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { KafkaObservation } from "../model/kafka/observations.ts";
import { type Micros, type Observation, RandomStream, SECOND } from "../sim/index.ts";
import { generateNemesis, type NemesisOptions, ReactiveNemesis } from "./nemesis.ts";
import { FAULT_KINDS, type FaultKind, KINDS } from "./plan.ts";

import { formatFault, readFault } from "./schema.ts";
import { echoWorld, stateRoles } from "./testing/echo-world.ts";

const USUAL = FAULT_KINDS.filter((kind) => KINDS[kind].usual);

const OPTIONS: NemesisOptions = {
  start: SECOND,
  end: 60 * SECOND,
  topology: {
    brokers: ["b1", "b2", "b3"],
    zookeeper: ["zk1", "zk2", "zk3"],
    clients: ["p1", "c1"],
    topics: [{ name: "orders", partitions: 1 }],
  },
};

function sample(seed: number | string, options: Partial<NemesisOptions> = {}) {
  return generateNemesis(new RandomStream("configure/nemesis", String(seed)), {
    ...OPTIONS,
    ...options,
  });
}

describe("the generated plan", () => {
  it("is a function of the seed", () => {
    for (let seed = 0; seed < 20; seed++) {
      const first = sample(seed);
      const second = sample(seed);
      expect(second.plan).toEqual(first.plan);
      expect(second.drawn).toEqual(first.drawn);
    }
    expect(sample(1).plan).not.toEqual(sample(2).plan);
  });

  it("leaves each kind out in about half of the seeds", () => {
    const off = new Map<string, number>();
    let faults = 0;
    for (let seed = 0; seed < 1000; seed++) {
      const { drawn, plan } = sample(seed);
      faults += plan.faults.length;
      for (const { kind, enabled } of drawn) {
        if (!enabled && !kind.startsWith("when ")) off.set(kind, (off.get(kind) ?? 0) + 1);
      }
    }
    for (const kind of USUAL) {
      expect(off.get(kind), kind).toBeGreaterThan(350);
      expect(off.get(kind), kind).toBeLessThan(650);
    }
    expect(faults / 1000).toBeGreaterThan(5);
    expect(faults / 1000).toBeLessThan(50);
  });

  it("stays within its window, and has only faults that round-trip through YAML", () => {
    for (let seed = 0; seed < 100; seed++) {
      const { plan } = sample(seed, { kinds: FAULT_KINDS, allow: { clients: true } });
      for (const fault of plan.faults) {
        expect(fault.at).toBeGreaterThanOrEqual(OPTIONS.start);
        expect(fault.at).toBeLessThan(OPTIONS.end);
        expect(readFault(parse(formatFault(fault)))).toEqual({ fault });
      }
    }
  });

  it("generates every kind when asked to", () => {
    const kinds = new Set<string>();
    for (let seed = 0; seed < 100; seed++) {
      for (const { kind } of sample(seed, { kinds: FAULT_KINDS }).plan.faults) kinds.add(kind);
    }
    expect([...kinds].sort()).toEqual([...FAULT_KINDS].sort());
  });

  it("takes no data from disks when that is not allowed [MOD-2]", () => {
    for (let seed = 0; seed < 100; seed++) {
      const { plan, drawn } = sample(seed, { allow: { dataLoss: false } });
      for (const { kind } of plan.faults) expect(KINDS[kind].losesData).toBe(undefined);
      for (const { kind, enabled } of drawn) {
        if (KINDS[kind as FaultKind]?.losesData) expect(enabled).toBe(false);
      }
    }
  });

  it("spares ZooKeeper when that is not allowed", () => {
    for (let seed = 0; seed < 100; seed++) {
      const { plan } = sample(seed, { allow: { zooKeeper: false } });
      for (const { target } of plan.faults) expect(target).not.toMatch(/zk|zookeeper|servers/);
    }
  });

  it("uses only the given kinds, and rejects unknown ones", () => {
    const { drawn, plan } = sample(1, { kinds: ["pause"], reactive: false });
    expect(drawn.map(({ kind, enabled }) => [kind, enabled])).toEqual([["pause", true]]);
    expect(new Set(plan.faults.map(({ kind }) => kind))).toEqual(new Set(["pause"]));
    expect(() => sample(1, { kinds: ["puase"] })).toThrow(
      'no kind of fault "puase". Did you mean "pause"?',
    );
  });

  it("has more faults at a higher intensity", () => {
    const count = (intensity: "low" | "medium" | "high") => {
      let faults = 0;
      for (let seed = 0; seed < 50; seed++)
        faults += sample(seed, { intensity }).plan.faults.length;
      return faults;
    };
    expect(count("low")).toBeLessThan(count("medium"));
    expect(count("medium")).toBeLessThan(count("high"));
  });

  it("describes its choices", () => {
    const { drawn, plan } = sample("print", { kinds: ["kill", "pause", "power-off"] });
    const lines = drawn.map(
      ({ kind, enabled, description, count }) =>
        `${enabled ? "+" : "-"} ${kind.padEnd(24)}  ${description}${enabled && count > 0 ? `, ${count} in the plan` : ""}`,
    );
    expect(lines.join("\n")).toMatchInlineSnapshot(`
      "- kill                      off in this seed
      + pause                     about every 24s, at least 6s apart, 3 in the plan
      - power-off                 off in this seed
      - when isr-of-one           off in this seed
      - when isr-shrinks          off in this seed
      + when isr-grows            a follower joins the ISR: target the leader, the controller or the follower [C-33]: 50% of the moments, at most 3, 6s apart
      - when unreplicated-append  off in this seed
      - when new-leader           off in this seed
      + when truncation           a follower truncated: target it before it fetches again [C-16]: 50% of the moments, at most 4, 3s apart
      + when new-controller       a new controller is still failing over: target it: 20% of the moments, at most 2, 2s apart
      - when no-controller        off: its kinds are off
      + when zk-leader-serving    a ZooKeeper leader starts serving: target it: 50% of the moments, at most 2, 12s apart
      - when zk-epoch             off: its kinds are off
      + when zk-proposal          a ZooKeeper leader logged a proposal that no follower has yet: target it [ZAB-31]: 1% of the moments, at most 2, 8s apart
      - when zk-commit            off: its kinds are off
      + when session-expiring     a ZooKeeper session expires: target a broker that may react to it [SES-3]: 50% of the moments, at most 6, 3s apart
      - when broker-starts        off in this seed"
    `);
    expect(plan.faults.map(formatFault).join("\n")).toMatchInlineSnapshot(`
      "{ pause: leader(orders-0), at: 16015ms, for: 3334ms }
      { pause: any(brokers), at: 33533ms, for: 3748ms }
      { pause: zk-leader, at: 57417ms, for: 9174ms }"
    `);
  });
});

describe("an eager nemesis", () => {
  const isTrigger = ({ kind, enabled }: { kind: string; enabled: boolean }) =>
    enabled && kind.startsWith("when ");

  it("enables more triggers, including some that only it uses", () => {
    let usual = 0;
    let eager = 0;
    const own = new Set<string>();
    for (let seed = 0; seed < 50; seed++) {
      const before = sample(seed).drawn;
      const after = sample(seed, { reactive: "eager" }).drawn;
      usual += before.filter(isTrigger).length;
      eager += after.filter(isTrigger).length;
      for (const { kind } of after) if (!before.some((one) => one.kind === kind)) own.add(kind);
    }
    expect(eager).toBeGreaterThan(usual * 1.4);
    expect(own).toEqual(
      new Set([
        "priorities",
        "lasting",
        "when leader-elected",
        "when first-append",
        "when broker-registered",
        "when divergence",
        "when refetch",
        "when consumer-served",
        "when zk-joining",
        "when slow-flush",
      ]),
    );
  });

  it("slows links down in turns, unless latency faults are excluded", () => {
    const isSlow = ({ kind }: { kind: string }) => kind === "latency";
    for (let seed = 0; seed < 20; seed++) {
      expect(sample(seed, { reactive: "eager" }).plan.faults.filter(isSlow).length).toBeGreaterThan(
        2,
      );
      const { faults } = sample(seed, { reactive: "eager", kinds: ["kill"] }).plan;
      expect(faults.filter(isSlow)).toEqual([]);
    }
  });
});

describe("the reactive nemesis", () => {
  type Fact = KafkaObservation & Observation;
  const replica = { broker: 1, topic: "orders", partition: 0, leaderEpoch: 1, partitionEpoch: 1 };
  const script: Fact[] = [
    { kind: "IsrProposed", ...replica, isr: [1, 2, 3], proposed: [1] } as Fact,
    { kind: "IsrCommitted", ...replica, isr: [1] } as Fact,
    { kind: "LogTruncated", ...replica, from: 9, to: 5 } as unknown as Fact,
    { kind: "IsrProposed", ...replica, isr: [1], proposed: [1, 2] } as Fact,
    { kind: "LogAppended", ...replica, asLeader: true, batch: {} } as unknown as Fact,
    { kind: "ControllerElected", broker: 3, controllerEpoch: 2 } as Fact,
  ];

  /** Emits the script repeatedly from 1 s to 20 s, under the nemesis or under a plan. */
  function run(seed: number, plan: ReturnType<typeof draw>["plan"] | null) {
    const echo = echoWorld(`reactive/${seed}`);
    stateRoles(echo);
    const options = { kinds: USUAL, end: 20 * SECOND };
    const { reactive, drawn } = sample(seed, { ...options, reactive: seed % 2 === 0 || "eager" });
    const window = { start: SECOND, end: 20 * SECOND };
    if (plan === null) reactive?.attach(echo.world, echo.roles, echo.injector, window);
    else echo.injector.schedule(plan, 0);
    for (let at: Micros = 100; at < 25 * SECOND; at += 100_007) {
      echo.world.at(at, () => {
        for (const fact of script) echo.observe(fact, "b1");
      });
    }
    echo.world.runUntil(22 * SECOND);
    reactive?.detach();
    echo.injector.healAll();
    echo.world.runUntil(25 * SECOND);
    return { echo, drawn, fingerprint: echo.world.fingerprint.toString() };
  }

  it("injects faults at triggers, within its limits, and its record replays exactly", () => {
    let strikes = 0;
    for (let seed = 0; seed < 10; seed++) {
      const { echo, fingerprint } = run(seed, null);
      const recorded = echo.injector.recorded();
      strikes += recorded.faults.length;
      for (const { at } of recorded.faults) {
        expect(at).toBeGreaterThan(SECOND);
        expect(at).toBeLessThan(20 * SECOND);
      }
      const again = run(seed, recorded);
      expect(again.fingerprint).toBe(fingerprint);
      expect(again.echo.injector.recorded()).toEqual(recorded);
    }
    expect(strikes).toBeGreaterThan(20);
  });

  it("targets a new leader at its first append only", () => {
    const echo = echoWorld("first");
    stateRoles(echo);
    const kinds = ["kill"] as const;
    const setting = { name: "first-append", enabled: true, description: "", kinds } as const;
    const nemesis = new ReactiveNemesis([{ ...setting, perMille: 1000, stability: 0, budget: 9 }], {
      random: new RandomStream("test", "1"),
      topology: OPTIONS.topology,
      sessionTimeout: SECOND,
      zooKeeper: true,
      clients: false,
    });
    nemesis.attach(echo.world, echo.roles, echo.injector, { start: 0, end: 60 * SECOND });
    const append = script[4] as Fact;
    const leads = { kind: "BecameLeader", ...replica, isr: [1, 2, 3] } as unknown as Fact;
    for (const fact of [append, leads, append, append]) {
      echo.observe(fact, "b1");
      echo.world.runUntil(echo.world.now + SECOND);
    }
    expect(echo.injector.applied.map(({ targets }) => targets)).toEqual([["b1"]]);
    expect(echo.injector.applied[0]?.at).toBeGreaterThan(2 * SECOND);
  });

  it("targets the last member of an ISR [C-9]", () => {
    let struck = 0;
    for (let seed = 0; seed < 40; seed++) {
      const { reactive, drawn } = sample(seed, { kinds: ["kill"] });
      const isOn = drawn.find(({ kind }) => kind === "when isr-of-one")?.enabled ?? false;
      const others = drawn.filter(({ kind, enabled }) => enabled && kind.startsWith("when "));
      if (!isOn || others.length === 0) continue;
      const echo = echoWorld(String(seed));
      stateRoles(echo);
      const window = { start: 0, end: 60 * SECOND };
      reactive?.attach(echo.world, echo.roles, echo.injector, window);
      for (let i = 0; i < 20; i++) echo.observe(script[1] as Fact, "b1");
      echo.world.runUntil(SECOND);
      for (const { targets, kind } of echo.injector.applied) {
        expect([kind, targets]).toEqual(["kill", ["b1"]]);
        struck++;
      }
    }
    expect(struck).toBeGreaterThan(5);
  });
});
