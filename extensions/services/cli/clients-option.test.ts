import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test.each(["explain --at 1s", "view"])("%s takes --clients with a scenario only", async (words) => {
  const run = (line: string) => folder.trial(...`${words} ${line}`.split(" "));
  expect((await run("healthy --seed 1 --clients franzgo")).err).toContain('"franz-go"');
  expect((await run("f.json --clients java")).err).toContain("only applies to a scenario");
});
