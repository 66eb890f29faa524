/** Every waiver needs its premise: in a similar situation without it, the finding is a violation. */

import { describe, expect, it } from "vitest";
import { KNOWN_BUGS } from "../../src/checks/bugs/catalog.ts";
import { FIXED_BUGS } from "../../src/checks/bugs/fixed.ts";
import { STANDALONE_BUGS } from "../../src/checks/bugs/standalone.ts";
import { WAIVERS, type WaiverRow } from "../../src/checks/waivers/table.ts";
import { CLIENT_PREMISES } from "../../src/checks/waivers/testing/client-premises.ts";
import { KRAFT_PREMISES } from "../../src/checks/waivers/testing/kraft-premises.ts";
import { REPLICATION_PREMISES } from "../../src/checks/waivers/testing/replication-premises.ts";
import { ROLLOUT_PREMISES } from "../../src/checks/waivers/testing/rollout-premises.ts";
import { ZOOKEEPER_PREMISES } from "../../src/checks/waivers/testing/zookeeper-premises.ts";
import { WAIVER_FACTS } from "./table.ts";

const PREMISES = Object.entries({
  ...REPLICATION_PREMISES,
  ...KRAFT_PREMISES,
  ...CLIENT_PREMISES,
  ...ROLLOUT_PREMISES,
  ...ZOOKEEPER_PREMISES,
});

it("every waiver has a negative test", () => {
  const inScenarios = Object.entries(WAIVER_FACTS).map(([id, { premises = {} }]) => [id, premises]);
  const tested = [...PREMISES, ...inScenarios].filter(([, cases]) => Object.keys(cases).length > 0);
  expect([...new Set(tested.map(([id]) => id))].sort()).toEqual(Object.keys(WAIVERS).sort());
});

describe.each(PREMISES)("%s", (id, cases) => {
  it.each(Object.entries(cases))("applies only if %s", (_premise, play) => {
    expect([play(true), play(false)]).toEqual([id, null]);
  });
});

describe("known bugs", () => {
  it("each belong to a waiver, unless only a program or an older release shows them", () => {
    const named = Object.values<WaiverRow>(WAIVERS).flatMap(({ bugs = [] }) => bugs);
    const all = [...new Set(named), ...Object.keys({ ...STANDALONE_BUGS, ...FIXED_BUGS })];
    expect(all.sort()).toEqual(KNOWN_BUGS.map(({ name }) => name).sort());
  });
});
