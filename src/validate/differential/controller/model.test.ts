/** What the active controller decides, step by step, where releases differ or a corner is easily lost. */
import { describe, expect, it } from "vitest";
import { modelOf } from "../testing.ts";
import { CONTROLLER } from "./subject.ts";

function controllerOf(kafka: string, elr = false) {
  const { model, ask } = modelOf(CONTROLLER, kafka, { elr });
  for (const broker of [1, 2, 3]) {
    ask({ kind: "register", broker }, { kind: "heartbeat", broker }, { kind: "heartbeat", broker });
  }
  return { model, ask };
}

describe("the active controller", () => {
  it("lets a restarted broker in when its session is over; in 4.x also one that had stopped [BRK-3]", () => {
    const restarted = (kafka: string) => {
      const { ask } = controllerOf(kafka);
      ask({ kind: "heartbeat", broker: 2, wantShutDown: true });
      return [ask({ kind: "register", broker: 2 }), ask({ kind: "register", broker: 2 })];
    };
    expect(restarted("3.9")).toEqual(["ok", "ok"]);
    expect(restarted("4.4")).toEqual(Array(2).fill("DUPLICATE_BROKER_REGISTRATION"));
    const { ask } = controllerOf("4.4");
    ask({ kind: "heartbeat", broker: 2, wantShutDown: true }, { kind: "silence", heard: [1, 3] });
    // Of a life that was never heard of there is no session.
    expect(ask({ kind: "register", broker: 2 }, { kind: "register", broker: 2 })).toBe("ok");
  });

  it("lets a broker stop when one that was just let in has said how far it is [BRK-8]", () => {
    const { ask } = controllerOf("3.9");
    ask({ kind: "create", topic: "a", replicas: "1" });
    ask({ kind: "register", broker: 4 }, { kind: "heartbeat", broker: 1, wantShutDown: true });
    for (const broker of [2, 3, 4]) ask({ kind: "heartbeat", broker });
    // Nobody else can lead the partition, and the last member of its ISR stays in it.
    expect(ask({ kind: "heartbeat", broker: 1, wantShutDown: true })).toBe("ok,isCaughtUp");
    ask({ kind: "heartbeat", broker: 4 });
    expect(ask({ kind: "heartbeat", broker: 1, wantShutDown: true })).toContain("shouldShutDown");
  });

  it("elects nobody by itself where unclean elections are not allowed [QCT-17]", () => {
    const { model, ask } = controllerOf("3.9");
    ask({ kind: "create", topic: "a", replicas: "1,2" }, { kind: "silence", heard: [2, 3] });
    ask({ kind: "silence", heard: [3] }, { kind: "register", broker: 1 });
    ask({ kind: "heartbeat", broker: 1 }, { kind: "elect-missing" });
    expect(model.partition({ topic: "a", partition: 0 })).toMatchObject({ leader: -1, isr: [2] });
    const key = "unclean.leader.election.enable";
    ask({ kind: "configure", topic: "a", key, value: "true" }, { kind: "elect-missing" });
    expect(model.partition({ topic: "a", partition: 0 })).toMatchObject({ leader: 1, isr: [1] });
  });
});
