/** Tests `--config` through the commands of the core. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
import { exploreIn } from "../../../src/cli/testing/explore.ts";
import { SETTINGS_FILES_CLI } from "./extension.ts";

const folder = new TestFolder();
folder.extensions = [SETTINGS_FILES_CLI];
afterAll(() => folder.remove());

const SMALL = `name: small
description: A small healthy cluster.
duration: 2s
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 20 }]
`;

test("settings apply to every trial, and appear in the command that reproduces one", async () => {
  folder.write("small.yaml", SMALL);
  folder.write("server.properties", "num.partitions=3\n");
  const line =
    "campaign ./small.yaml --seeds 1 --workers 0 --set duration=1s --config server.properties";
  const { code, out } = await folder.trial(...line.split(" "));
  expect(code).toBe(0);
  const settings = "--config server.properties --set duration=1s";
  expect(out).toContain(`small; only seed 1; ${settings}\n`);
  expect(out).toMatch(/^ {2}Records +(19|20|21) acknowledged/m);
  folder.write(
    "small.yaml",
    `${SMALL}faults: [{ power-off: b1, unsynced: lost, at: 900ms, for: 1s }]`,
  );
  const lossy = await folder.trial(...line.split(" "));
  expect(lossy.out).toContain(
    `Reproduce    npx --no -- trial run ./small.yaml --seed 1 ${settings} --fingerprint `,
  );
  const bad = await folder.trial(
    ..."campaign ./small.yaml --seeds 1 --set durration=1s".split(" "),
  );
  expect(bad).toMatchObject({ code: 64, err: expect.stringMatching(/Did you mean "duration"/) });
});

test("a search's settings come from a settings file, with Kafka's defaults for the rest", async () => {
  folder.write(
    "server.properties",
    "unclean.leader.election.enable=true\nlog.retention.ms=60000\n",
  );
  const { answers, screen } = await exploreIn(
    folder,
    "--config server.properties --faults 0 --verbose",
  );
  const expected = { "unclean.leader.election.enable": true, "min.insync.replicas": 1 };
  expect(answers[0].settings).toMatchObject(expected);
  expect(screen).toMatch(/not varied.*log\.retention\.ms/);
});
