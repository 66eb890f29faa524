/** An extension adds to the command without a change to the core. */
import { Option } from "commander";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "./testing/captured.ts";

const QUIET = `name: quiet
duration: 1s
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 5 }]
`;

const GREETINGS = {
  register({ command, flags, wrap, end, io }) {
    const listing = { group: "Inspect:", before: "schema", details: "Greets someone by name." };
    command("greet <name>", "say hello", ["trial greet Ada"], listing).action((name) => {
      io.out(`Hello, ${name}\n`);
      end(2);
    });
    flags(["run"], "Greetings:", () => [new Option("--farewell <words>", "end with these words")]);
    wrap("run", async (run, action) => {
      await action();
      if (run.opts().farewell) io.out(`${run.opts().farewell}\n`);
    });
  },
  findScenario: (argument) =>
    argument === "@quiet" ? { argument, file: "quiet", text: QUIET } : null,
  joinCampaign: async () => {
    const seeds = [];
    return { add: ({ seed }) => seeds.push(seed), report: async () => ({ greeted: seeds.sort() }) };
  },
};

const [core, extended] = [new TestFolder(), new TestFolder()];
extended.extensions = [GREETINGS];
afterAll(() => [core, extended].forEach((folder) => void folder.remove()));

test("an extension adds a command, with its help and its exit code", async () => {
  expect(await extended.trial("greet", "Ada")).toEqual({ code: 2, out: "Hello, Ada\n", err: "" });
  expect((await extended.trial("--help")).out).toMatch(/Inspect: .*list, greet, schema/);
  expect((await extended.trial("help", "greet")).out).toContain("Greets someone by name.");
  expect((await core.trial("greet", "Ada")).code).toBe(64);
});

test("an extension adds a flag to a command of the core", async () => {
  const line = ["run", "@quiet", "--seed", "1", "--farewell", "Goodbye"];
  const { code, out } = await extended.trial(...line);
  expect(code).toBe(0);
  expect(out).toMatch(/^PASSED .*\nGoodbye\n$/s);
  expect((await extended.trial("help", "run")).out).toMatch(/Greetings:\n +--farewell <words>/);
  expect((await core.trial(...line)).err).toContain("unknown option '--farewell'");
});

test("an extension adds to a campaign's result", async () => {
  const { out } = await extended.trial(
    ..."campaign @quiet --seeds 1..2 --workers 0 --json".split(" "),
  );
  expect(JSON.parse(out)).toMatchObject({ held: 2, greeted: ["1", "2"] });
});

test("the core rejects what needs an extension, and does not ignore it", async () => {
  const { code, err } = await core.trial("run", "healthy", "--config", "server.properties");
  expect(code).toBe(64);
  expect(err).toContain("--config needs an extension");
});
