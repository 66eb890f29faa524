import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { Roles } from "../../observe/state/roles.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { MILLISECOND, RandomStream, SECOND } from "../../sim/index.ts";
import { runTrial } from "../../trial/trial.ts";
import { formatFault, readFault } from "../schema.ts";
import {
  type Deposition,
  keepNews,
  watchDepositions,
  watchMissedDepositions,
} from "./delayed-metadata.ts";

describe("a KRaft broker that learns of two elections at once [C-1h]", () => {
  it("fires a trigger when it is replaced, and another when it leads again", () => {
    const path = "scenarios/claims/C-1h-kraft.yaml";
    const scenario = resolveScenario(parseScenarioFile(readFileSync(path, "utf8"), path), "1");
    const depositions: Deposition[] = [];
    const again: string[] = [];
    runTrial({
      scenario,
      seed: "1",
      onWorld: ({ world }) => {
        const roles = new Roles(world);
        watchDepositions(world, roles, (deposition) => depositions.push(deposition));
        watchMissedDepositions(world, (broker) => again.push(broker));
      },
    });
    expect(depositions[0]).toEqual({ deposed: "b1", leader: "b3", others: ["b2"] });
    expect(again[0]).toBe("b1");
  });

  it("keeps its session, and a follower learns of the change before the new leader stops", () => {
    const topology = { brokers: ["b1", "b2", "b3"], zookeeper: ["ctl1"], clients: [], topics: [] };
    for (let seed = 0; seed < 50; seed++) {
      const faults = keepNews({ deposed: "b1", leader: "b3", others: ["b2"] }, SECOND, {
        random: new RandomStream("late", String(seed)),
        topology: { ...topology, isKRaft: true },
        sessionTimeout: 1500 * MILLISECOND,
        zooKeeper: true,
        clients: false,
      });
      const endOf = (name: string) => {
        const cut = faults.find(({ kind, target }) => kind === "partition" && target === name);
        return (cut?.at ?? 0) + (cut?.duration ?? 0);
      };
      const stop = faults.find(({ kind }) => kind === "stop");
      expect(stop?.target).toBe("b3");
      expect(endOf("b2")).toBeLessThan(stop?.at ?? 0);
      expect(endOf("b1")).toBeGreaterThan(stop?.at ?? 0);
      expect(endOf("b1")).toBeLessThan(2500 * MILLISECOND);
      for (const fault of faults) {
        expect(readFault(parse(formatFault(fault)))).toEqual({ fault });
      }
    }
  });
});
