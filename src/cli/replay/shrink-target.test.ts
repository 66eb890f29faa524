import { expect, test } from "vitest";
import { NOT_COMPARED } from "../../trial/variant/report.ts";
import { chooseTarget } from "./shrink-target.ts";

test("the target is the waived finding that a variant may have caused, and no other", () => {
  const waived = (check, clause) => ({ kind: "waived", check, waived: { check, clause } });
  const findings = [waived("duplicate", "C-1"), waived("NoAcknowledgedWriteLost", "C-8")];
  const attributions = [
    { check: "NoAcknowledgedWriteLost", cause: "unknown" },
    { check: "duplicate", cause: "kafka" },
  ];
  const result = { verdict: "unknown", why: NOT_COMPARED, variantReport: { attributions } };
  const { target } = chooseTarget({}, null, () => ({ result, findings, demands: {} }));
  expect(target).toEqual({ check: "NoAcknowledgedWriteLost", clause: "C-8" });
});
