import { expect, test } from "vitest";
import { findScenario, parseSource, shippedScenarios } from "../../campaign/library.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { orElse } from "../../util/or-else.ts";
import { changeScenario } from "./changed-scenario.ts";

const SETTINGS = [
  "acks=all",
  "enable.idempotence=true",
  "min.insync.replicas=1",
  "log.flush.scheduler.interval.ms=70",
  "enable.auto.commit=false",
];

test.each(shippedScenarios())(
  "a setting changes the recording of %s as it changes a run",
  (name) => {
    const file = parseSource(findScenario(name, "."));
    for (const [index, setting] of SETTINGS.entries()) {
      const seed = String(index);
      const [key, value] = setting.split("=");
      const { scenario, drawn } = resolveScenario(file, seed);
      const ofRun = orElse(() => resolveScenario(file, seed, [{ key, value }]), null);
      if (ofRun === null || JSON.stringify(ofRun.drawn) !== JSON.stringify(drawn)) continue;
      const changed = changeScenario({ scenario, seed }, [{ key, value }], file);
      // A focus adds topics and clients after the overrides, and only a replay changes those too.
      if (drawn.some(({ path }) => path === "focus")) continue;
      expect(changed.scenario, setting).toEqual(ofRun.scenario);
    }
  },
);
