/** Runs a bug's scenario with each of its premises hidden from the checks, which must give a violation. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { findScenario, parseSource } from "../../src/campaign/library.ts";
import { findBug } from "../../src/checks/bugs/catalog.ts";
import { WAIVERS } from "../../src/checks/waivers/table.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { Observers } from "../../src/sim/index.ts";
import { Trial } from "../../src/trial/trial.ts";
import { watchWaiverFacts } from "./index.ts";
import { WAIVER_FACTS } from "./table.ts";

function trialOf(waiver) {
  const { name, command = "" } = findBug(WAIVERS[waiver].bugs[0]);
  const [, seed = "1"] = /--seed (\S+)/.exec(command) ?? [];
  const file = parseSource(findScenario(name, process.cwd()));
  return new Trial({ scenario: resolveScenario(file, seed), seed });
}

function overwrite(fields) {
  for (const method of ["emit", "emitStep"]) {
    const emit = Observers.prototype[method];
    vi.spyOn(Observers.prototype, method).mockImplementation(function (event, node, at) {
      return emit.call(
        this,
        event.kind === fields.kind ? { ...event, ...fields } : event,
        node,
        at,
      );
    });
  }
}

afterEach(() => vi.restoreAllMocks());

const WITH_PREMISES = Object.entries(WAIVER_FACTS).filter(([, { premises }]) => premises);

describe.each(WITH_PREMISES)("%s", (id, { premises }) => {
  it.each(Object.entries(premises))("applies only if %s", (_premise, fields) => {
    const trial = trialOf(id);
    const falseIn = watchWaiverFacts(trial);
    const result = trial.run();
    expect([result.violations, falseIn(result)]).toEqual([[], []]);
    const { check, observed } = result.outside.find(({ waiver }) => waiver === id);
    overwrite(fields);
    expect(trialOf(id).run().violations).toContainEqual(
      expect.objectContaining({ check, observed }),
    );
  });
});
