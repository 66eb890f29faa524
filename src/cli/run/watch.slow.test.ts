/** Tests `run --watch`: each change reruns the same seed, and an error does not end the watch. */
import { afterAll, expect, test, vi } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const SMALL = `name: small
description: A small healthy cluster.
duration: 1s
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 20 }]
`;

const hasRun = (times: number) =>
  vi.waitUntil(() => folder.said.split("watching for changes").length > times, { timeout: 60_000 });

test("runs at once, again after each change, and ends with Ctrl-C", async () => {
  folder.write("small.yaml", SMALL);
  const running = folder.trial("run", "./small.yaml", "--watch");
  await hasRun(1);
  folder.write("small.yaml", SMALL.replace("rate", "rat"));
  await hasRun(2);
  folder.write("small.yaml", SMALL.replace("20", "30"));
  await hasRun(3);
  folder.interrupt();
  const { code, out, err } = await running;
  expect(code).toBe(130);
  const runs = [...out.matchAll(/^ {2}Reproduce .* --seed (\d+) /gm)];
  expect(runs.length).toBe(2);
  expect(new Set(runs.map(([, seed]) => seed)).size).toBe(1);
  expect(err).toMatch(/^error: small.yaml:6: producers\[0\]\.rat: unknown field\./m);
  expect(err.match(/^watching for changes/gm)?.length).toBe(3);
});
