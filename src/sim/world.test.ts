/** Tests processes, timers, flows, crashes, determinism and limits. */
import { describe, expect, it } from "vitest";
import { Completion, type Flow } from "./flow.ts";
import { LimitReached } from "./limits.ts";
import type { ProcessFactory } from "./process.ts";
import { twoNodes } from "./testing/two-nodes.ts";
import { World } from "./world.ts";

describe("processes", () => {
  function alone(factory: ProcessFactory): World {
    const world = new World({ seed: "s" });
    world.addNode({ name: "n", group: "g", factory });
    world.start(world.node(0));
    return world;
  }

  it("runs timers by the monotonic clock, drift included", () => {
    const fired: number[] = [];
    const world = new World({ seed: "s" });
    world.addNode({
      name: "n",
      group: "g",
      factory: (context) => {
        context.after(1_000_000, () => fired.push(context.kernel.now));
        return {};
      },
    });
    world.node(0).clock.setDrift(0, 100_000);
    world.start(world.node(0));
    world.runUntil(2_000_000);
    expect(fired).toEqual([909_091]);
  });

  it("does not fire a timer when the wall clock jumps", () => {
    const fired: number[] = [];
    const world = alone((context) => {
      context.after(1_000_000, () => fired.push(context.wallMillis()));
      return {};
    });
    world.node(0).clock.jump(3_600_000_000);
    world.runUntil(999_999);
    expect(fired).toEqual([]);
    world.runUntil(1_000_000);
    expect(fired).toEqual([3_601_000]);
  });

  it("lets nothing of an old incarnation fire in a new one", () => {
    const log: string[] = [];
    const world = alone((context) => {
      const incarnation = context.incarnation;
      context.after(1_000, () => log.push(`timer of ${incarnation}`));
      context.spawn(
        "sleeper",
        (function* (): Flow<void> {
          yield* context.sleep(2_000);
          log.push(`flow of ${incarnation}`);
        })(),
      );
      const file = context.disk.appendFile<string>("f");
      file.append("x", 1);
      context.sync(file, () => log.push(`sync of ${incarnation}`));
      return {};
    });
    world.kill(world.node(0));
    world.start(world.node(0));
    world.runUntil(10_000);
    expect(log.sort()).toEqual(["flow of 2", "sync of 2", "timer of 2"]);
  });

  it("cancels a timer that expired while the process was paused", () => {
    const log: string[] = [];
    const world = alone((context) => {
      const second = context.timer(() => log.push("second"));
      context.after(1_000, () => {
        log.push("first");
        second.cancel();
      });
      second.set(2_000);
      return {};
    });
    world.pause(world.node(0));
    world.runUntil(10_000);
    world.resume(world.node(0));
    world.runUntil(20_000);
    expect(log).toEqual(["first"]);
  });

  it("spreads turns over time on a slow node", () => {
    const log: number[] = [];
    const world = alone((context) => {
      for (let i = 0; i < 3; i++) context.after(1_000, () => log.push(context.kernel.now));
      return {};
    });
    world.slow(world.node(0), 500);
    world.runUntil(10_000);
    expect(log).toEqual([1_000, 1_500, 2_000]);
  });

  it("resumes flows within the turn that settles what they wait for", () => {
    const log: string[] = [];
    alone((context) => {
      const gate = new Completion<string>();
      const run = context.spawn(
        "waiter",
        (function* (): Flow<number> {
          log.push(yield* gate.wait());
          try {
            const broken = new Completion<void>();
            broken.reject(new Error("broken"));
            yield* broken.wait();
          } catch (error) {
            log.push((error as Error).message);
          }
          return 7;
        })(),
      );
      gate.resolve("open");
      run.done.onSettled(() => log.push(String(run.done.value)));
      return {};
    });
    expect(log).toEqual(["open", "broken", "7"]);
  });

  it("shuts down gracefully if the process supports it, and immediately otherwise", () => {
    const log: string[] = [];
    const world = alone((context) => ({
      shutdown() {
        log.push("stopping");
        context.after(1_000, () => context.exit());
      },
    }));
    world.stop(world.node(0));
    expect(world.node(0).running).toBe(true);
    world.runUntil(2_000);
    expect(world.node(0).running).toBe(false);
    expect(log).toEqual(["stopping"]);
  });
});

describe("determinism and limits", () => {
  function fingerprint(seed: string): string {
    const { world, client } = twoNodes(seed);
    for (let i = 0; i < 20; i++) client.connection.send({ text: `m${i}` });
    world.runUntil(1_000_000);
    return world.fingerprint.toString();
  }

  it("gives equal fingerprints for equal seeds and different ones otherwise", () => {
    expect(fingerprint("1")).toBe(fingerprint("1"));
    expect(fingerprint("1")).not.toBe(fingerprint("2"));
    expect(fingerprint("1")).toMatch(/^[0-9a-f]{16}$/);
  });

  it("reports when a limit is reached", () => {
    const world = new World({ seed: "s", limits: { maxEvents: 10 } });
    const again = () => world.at(world.now + 1, again);
    world.at(0, again);
    expect(() => world.runUntil(1_000)).toThrow(LimitReached);
  });
});
