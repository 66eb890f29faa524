import { expect, test } from "vitest";
import { TrialInconclusive } from "../../../src/cluster/errors.ts";
import { readReport } from "../decode/probe-reports.ts";
import { withConfig } from "./config-watcher.ts";

test.each([
  ["integer 5", "05", "6"],
  ["double 4602678819172646912", "0.50", "0.05"],
  ["boolean true", "TRUE", "false"],
  ["list compact,delete", "compact, delete", "compact"],
  ["string a=b c", "a=b c ", "a=b"],
])("the setting %s matches %j, and not %j after a restart", (effective, same, other) => {
  let given = same;
  const properties = () => `name=${given}\nsecret=x\nof.a.plugin=1\n`;
  const watcher = withConfig({ started() {}, reported() {} }, "b1", properties);
  const start = () => {
    watcher.started();
    watcher.reported(readReport(`config \tsecret password\tname ${effective}`));
  };
  expect(start).not.toThrow();
  given = other;
  expect(start).toThrow(TrialInconclusive);
});
