import { expect, it } from "vitest";
import { planFromJson } from "../../faults/schema.ts";
import { countFaults, injectedFaults, narrowerForms } from "./injected-faults.ts";

const faultsOf = (...faults) => planFromJson({ faults }).faults;

it("counts a fault on two brokers as two", () => {
  expect(countFaults(faultsOf({ kill: "b1, b2", at: "1s" }, { pause: "b3", at: "2s" }))).toBe(3);
});

it("leaves out the faults that hit no node or were never due", () => {
  const faults = faultsOf(
    { kill: "b1", at: "2s" },
    { kill: "none", at: "3s" },
    { kill: "b2", at: "9s" },
  );
  const phases = [{ name: "chaos", from: 1_000_000, to: 5_000_000 }];
  expect(injectedFaults({ plan: { faults }, phases })).toMatchObject([
    { target: "b1", at: 1_000_000 },
  ]);
});

it("narrows a partition to its smaller side first", () => {
  const [fault] = faultsOf({ partition: "b2, b3", peers: "b1", at: "1s" });
  expect(narrowerForms(fault).map(({ target }) => target)).toEqual(["b1", "b2", "b3"]);
});
