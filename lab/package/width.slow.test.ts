/** Tests that every screen fits in 80 columns. Only commands to paste and log rows may be wider. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { LISTED } from "../../src/cli/request/names.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const COMMANDS = [
  "run",
  "campaign",
  "replay",
  "shrink",
  "serve",
  "fault",
  "view",
  "explain",
  "stories",
  "list",
  "schema",
  "claims",
  "variants",
  "explore",
  "compare",
  "check",
  "completion",
];

const tooWide = (text: string) =>
  text.split("\n").filter((line) => line.length > 80 && !line.includes("npx --no -- trial "));

test.each([
  "--help",
  ...COMMANDS.map((name) => `${name} --help`),
  "list",
  ...Object.keys(LISTED).map((section) => `list ${section}`),
  "run rolling-restart-static --seed 1 --verbose",
  "run jepsen-2013 --seed 1 --verbose",
  "run swarm --seed 2 --set focus=none --variant truncate-to-high-watermark",
  "explain C-46",
  "explain jepsen-2013 --seed 1 --record orders-0@300 --at 18s",
  "stories unnoticed-deposition --show",
  "stories kip-279 kip-320",
  "claims --matrix",
  "campaign healthy leader-crash --seeds 1 --workers 0 --verbose",
])("trial %s", async (line) => {
  const { out, err } = await folder.trial(...line.split(" "));
  expect(out.length).toBeGreaterThan(100);
  expect([...tooWide(out), ...tooWide(err)]).toEqual([]);
});

test("the legend of a log", async () => {
  const { out } = await folder.trial(..."run healthy --seed 1 --log short".split(" "));
  const [, legend = ""] = out.split("\nmarks\n");
  expect(tooWide(legend.split(" seconds ")[0] as string)).toEqual([]);
});
