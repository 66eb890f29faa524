/** Tests `trial play`: the page, its first lesson, the list of lessons, and bad input. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { NAMED } from "../request/names.ts";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

describe("play", () => {
  test("writes a page that starts with the given lesson", async () => {
    folder.write("page.html", '<html lang="en"></html>');
    process.env["KAFKA_TRIAL_PLAY_PAGE"] = join(folder.path, "page.html");
    const { code, out } = await folder.trial("play", "second-broker", "--out", "lab.html");
    delete process.env["KAFKA_TRIAL_PLAY_PAGE"];
    expect([code, out]).toEqual([0, "lab.html\n"]);
    const page = readFileSync(join(folder.path, "lab.html"), "utf8");
    expect(page).toContain('data-open="q=second-broker" lang="en">');
  });

  test("lists the lessons, and suggests the nearest name", async () => {
    expect((await folder.trial("play", "--list")).out).toMatch(
      /^acks-all +What does acks=all wait for\?$/m,
    );
    const { code, err } = await folder.trial("play", "acks-al");
    expect(code).toBe(64);
    expect(err).toContain('no lesson "acks-al". Did you mean "acks-all"?');
  });

  test("explain defines beginners' terms, and points to a lesson", async () => {
    const known = NAMED["words"]?.(folder.path).map(({ name }) => name);
    const asked = ["acks", "acks=all", "offset", "key", "controller", "ZooKeeper", "rebalance"];
    expect(known).toEqual(
      expect.arrayContaining([...asked, "min.insync.replicas", "high watermark"]),
    );
    // The last word of a name is enough.
    expect((await folder.trial("explain", "group")).out).toContain("trial play group-shares");
  });
});
