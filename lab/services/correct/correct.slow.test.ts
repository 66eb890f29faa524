/** Correct services whose harmless habits look like a second effect or a lost one. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";

const MONGODB = { mongodb: 7, engine: "embedded" };
const REDIS = { redis: 7, engine: "embedded" };

test.each([
  ["puts a late order back in its topic", "invoices.cjs", { HABIT: "requeue" }, [MONGODB]],
  ["fills a cache after a delay", "invoices.cjs", { HABIT: "cache" }, [MONGODB, REDIS]],
  ["notes which order refreshed a cache", "cache-note.cjs", {}, [REDIS]],
  ["announces the time of day", "time-of-day.cjs", {}, [REDIS]],
])("a service that %s passes", async (_, file, env, services) => {
  const folder = new TestFolder();
  onTestFinished(() => folder.remove());
  const scenario = {
    name: "shop",
    duration: "6s",
    topics: [{ name: "orders" }, { name: "invoices" }],
    services,
    apps: [{ module: join(import.meta.dirname, file), name: "shop", env }],
    producers: [{ topics: ["orders"], rate: 3, key: "{{id}}", value: '{"id":"{{id}}"}' }],
    effects: "learn",
    faults: [{ kill: "shop1", at: "4500ms", for: "1s" }],
  };
  folder.write("shop.yaml", JSON.stringify(scenario));
  const { code, out, err } = await folder.trial("run", "shop.yaml", "--seed", "1");
  expect(code, out + err).toBe(0);
});
