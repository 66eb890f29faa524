/** Tests the active controller's decisions on release differences and edge cases. */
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
  it("registers a restarted broker once its session expires, and in 4.x also after a shutdown [BRK-3]", () => {
    const restarted = (kafka: string) => {
      const { ask } = controllerOf(kafka);
      ask({ kind: "heartbeat", broker: 2, wantShutDown: true });
      return [ask({ kind: "register", broker: 2 }), ask({ kind: "register", broker: 2 })];
    };
    expect(restarted("3.9")).toEqual(["ok", "ok"]);
    expect(restarted("4.4")).toEqual(Array(2).fill("DUPLICATE_BROKER_REGISTRATION"));
    const { ask } = controllerOf("4.4");
    ask({ kind: "heartbeat", broker: 2, wantShutDown: true }, { kind: "silence", heard: [1, 3] });
    // An incarnation that never sent a heartbeat has no session.
    expect(ask({ kind: "register", broker: 2 }, { kind: "register", broker: 2 })).toBe("ok");
  });

  it("lets a broker shut down once a newly unfenced broker has reported its offset [BRK-8]", () => {
    const { ask } = controllerOf("3.9");
    ask({ kind: "create", topic: "a", replicas: "1" });
    ask({ kind: "register", broker: 4 }, { kind: "heartbeat", broker: 1, wantShutDown: true });
    for (const broker of [2, 3, 4]) ask({ kind: "heartbeat", broker });
    // No other replica can lead the partition, and the last ISR member stays in the ISR.
    expect(ask({ kind: "heartbeat", broker: 1, wantShutDown: true })).toBe("ok,isCaughtUp");
    ask({ kind: "heartbeat", broker: 4 });
    expect(ask({ kind: "heartbeat", broker: 1, wantShutDown: true })).toContain("shouldShutDown");
  });

  it("does not elect automatically when unclean election is disabled [QCT-17]", () => {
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
