/** Tests `trial view`: the files that it writes, and bad input. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ExitCode } from "../exit-code.ts";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();

// A template with only the data slots. The real page is tested in a browser.
beforeAll(() => {
  const places = ["recording", "recording-other", "campaign", "simulator"];
  const slots = places.map((id) => `<script type="text/plain" id="${id}"></script>`);
  const path = join(folder.path, "template.html");
  writeFileSync(path, `<title>kafka-trial</title>${slots.join("")}`);
  process.env["KAFKA_TRIAL_REPORT_PAGE"] = path;
});

afterAll(() => {
  delete process.env["KAFKA_TRIAL_REPORT_PAGE"];
  folder.remove();
});

describe("trial view", () => {
  it("writes the report for a scenario and seed, and prints its path", async () => {
    const { code, out, err } = await folder.trial("view", "leader-crash", "--seed", "1");
    expect(code).toBe(ExitCode.HELD);
    expect(out).toBe("leader-crash-1.html\n");
    expect(err).toMatch(/^PASSED .*^ {2}leader-crash, seed 1$/ms);
    const html = readFileSync(join(folder.path, "leader-crash-1.html"), "utf8");
    expect(html).toContain("<title>passed · leader-crash · seed 1</title>");
    expect(html).not.toContain('id="recording"></script>');
  });

  it("writes the report for a failure file, and prints JSON", async () => {
    await folder.trial("run", "leader-crash", "--seed", "2", "--out", "failure.json");
    const args = ["view", "failure.json", "--out", "it.html", "--json"];
    const { code, out } = await folder.trial(...args);
    expect(code).toBe(ExitCode.HELD);
    const object = JSON.parse(out) as { file: string; fingerprint: string };
    expect(object.file).toBe("it.html");
    const file = JSON.parse(readFileSync(join(folder.path, "failure.json"), "utf8"));
    expect(object.fingerprint).toBe((file as { fingerprint: string }).fingerprint);
  });

  it("run --report writes the report too", async () => {
    const { out } = await folder.trial("run", "leader-crash", "--seed", "3", "--report");
    expect(out).toContain("leader-crash-3.html");
    expect(existsSync(join(folder.path, "leader-crash-3.html"))).toBe(true);
  });

  it("--perfetto writes a trace", async () => {
    await folder.trial("view", "leader-crash", "--seed", "1", "--perfetto", "--out", "t.json");
    const trace = JSON.parse(readFileSync(join(folder.path, "t.json"), "utf8"));
    expect((trace as { traceEvents: unknown[] }).traceEvents.length).toBeGreaterThan(100);
  });

  it.each([
    [["view", "leader-crash"], "needs --seed"],
    [["view", "leader-cash", "--seed", "1"], 'Did you mean "leader-crash"'],
    [["view", "none.json"], "no such failure file"],
    [["view", "failure.json", "--seed", "1"], "already specifies it"],
    [["view", "failure.json", "--compare", "2"], "expected a second failure file"],
    [["view", "leader-crash", "--seed", "1", "--out", "."], "cannot be written"],
    [["view", "leader-crash", "--seed", "1", "--set", "x"], "expected key=value"],
  ])("%j: %s", async (args, message) => {
    const { code, err } = await folder.trial(...args);
    expect(code).toBe(ExitCode.USAGE);
    expect(err).toContain(message);
  });
});

it("the report's Reproduce command has the trial's fingerprint", async () => {
  const { out } = await folder.trial("view", "healthy", "--seed", "1", "--json");
  const { file, fingerprint } = JSON.parse(out);
  const [, packed] = /id="recording">([^<]*)/.exec(readFileSync(join(folder.path, file), "utf8"));
  expect(String(inflateRawSync(Buffer.from(packed, "base64")))).toContain(
    `--fingerprint ${fingerprint}`,
  );
});
