/** What a browser shows of a report is what the terminal and `trial explain` print. */
import { readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { noChanges } from "../../src/ui/report/page/changes.ts";
import { recordRerun } from "../../src/ui/report/page/rerun.ts";
import { generatedTrial, KIND_NAMES } from "../../src/ui/report/testing/generated-trials.ts";
import { seeds, sized, soakOnly, subset } from "../../src/util/testing/samples.ts";
import { findBrowser } from "./testing/browser.ts";
import {
  cellsOf,
  goToTime,
  oneLine,
  opened,
  PATIENT,
  reportPages,
  textOf,
} from "./testing/report-pages.ts";

/** A page and a screen differ in their spaces. */
const letters = (text: string) => text.replace(/\s+/g, "");

describe.runIf(findBrowser() !== null)(
  "a report agrees with the terminal",
  { timeout: 600_000 },
  () => {
    const { folder, open, trial } = reportPages();

    /** Compares the status, the headline and the story. */
    async function expectSameResult(page: Page, screen: string): Promise<void> {
      const shown = `${await textOf(page, ".top .badge")} ${await textOf(page, "h1")}`;
      expect(letters(shown)).toBe(letters(screen.split("\n\n")[0]));
      const [, story = ""] = /^ {2}Story +(.*(?:\n {15}.*)*)/m.exec(screen) ?? [];
      const told = letters((await page.locator(".story li").allInnerTexts()).join(""));
      for (const line of story.split(/\n\s*(?=\d+\.\d{3}s\s|\(\d+ events? not)/)) {
        if (!/the load starts|not shown/.test(line)) expect(told).toContain(letters(line));
      }
    }

    /** Compares the tab Record, and what the table of logs has at the end. Returns what `explain` printed. */
    async function expectSameRecord(page: Page, named: string, record: string): Promise<string> {
      const [partition, offset] = record.split("@");
      await page.evaluate(
        `location.hash = "at=1h&tab=record&partition=${partition}&offset=${offset}"`,
      );
      const { code, out, err } = await trial(`explain ${named} --record ${record} --json`);
      if (code !== 0) {
        expect(err).toContain("ever had this offset");
        await page.getByText(`Nothing was ever written at offset ${offset}.`).waitFor();
        return "";
      }
      await expect
        .poll(async () => letters(await textOf(page, ".trace")), PATIENT)
        .toBe(
          letters(
            err.replace(/^\w+ RECORD/gm, "").replace(/^(warning|untested):.*(\n {2}.*)*/gm, ""),
          ),
        );
      const column = (await page.locator(".log .offset").allInnerTexts()).indexOf(offset) + 1;
      const holders = (await cellsOf(page, ".log"))
        .filter((row) => column > 0 && !["·", "deleted"].includes(row[column]))
        .map(([broker]) => broker);
      expect(holders).toEqual(
        JSON.parse(out)
          .biography.lives.flatMap(({ heldBy }) => heldBy)
          .sort(),
      );
      return oneLine(err);
    }

    const generated = seeds([1], 2).flatMap((seed) => KIND_NAMES.map((kind) => [kind, seed]));
    const inGate = ([kind]) => kind === "compacted transactions";
    it.each(subset(generated, inGate))(
      "on a generated trial with %s, seed %i",
      async (kind, seed) => {
        const { scenario, failOn } = generatedTrial(kind, seed);
        folder.write("s.yaml", JSON.stringify(scenario));
        const named = `s.yaml --seed ${seed}`;
        const { out } = await trial(`run ${named} --fail-on ${failOn} --report page.html`);
        const page = await open("page.html");
        await expectSameResult(page, out);
        for (const offset of sized([2], [2, 7, 14, 41]))
          await expectSameRecord(page, named, `orders-${offset % 2}@${offset}`);

        const { moment } = JSON.parse((await trial(`explain ${named} --at 5.5s --json`)).out);
        await page.selectOption("#partition", "orders-0");
        await goToTime(page, "5.5");
        const { replicas } = moment.partitions.find(
          (one) => `${one.topic}-${one.partition}` === "orders-0",
        );
        expect(
          (await cellsOf(page, ".state table:not(.log)")).map(
            ([name, , end, high]) => `${name} ${end} ${high}`,
          ),
        ).toEqual(
          replicas.map((one) => `${one.broker} ${one.logEndOffset} ${one.highWatermark}`).sort(),
        );

        await page.click("#tab-run");
        await page.fill("#run-seed", "3");
        await page.fill("#run-set", "cluster.brokers=4");
        await page.click("#run-again");
        await page.click("#show-run");
        await page.waitForSelector(".notice + .verdict");
        const again = await trial(
          `run s.yaml --seed 3 --set cluster.brokers=4 --fail-on ${failOn}`,
        );
        await expectSameResult(page, again.out);
      },
    );

    function embedded(file: string, slot = "recording") {
      const html = readFileSync(join(folder.path, file), "utf8");
      const [, packed] = new RegExp(`id="${slot}">([^<]*)`).exec(html);
      return JSON.parse(inflateRawSync(Buffer.from(packed, "base64")).toString());
    }

    /** Runs what the page's worker runs, and compares it with a command. Both may reject the trial. */
    async function expectSameRerun(original, changes, command: string): Promise<void> {
      const rerun = () =>
        recordRerun({ original, changes: { ...noChanges(original), ...changes } });
      const { code, out, err } = await trial(`${command} --json`);
      if (code === 64) {
        const [reason] = /would never happen|a replay cannot \w+/.exec(oneLine(err));
        return expect(rerun, command).toThrow(reason);
      }
      const { trial: own, summary } = rerun();
      const { fingerprint, status } = JSON.parse(out);
      expect([own.fingerprint, summary.hasFailed ? "failed" : own.status], command).toEqual([
        fingerprint,
        status,
      ]);
    }

    it.each(subset(generated, ([kind]) => kind === "loss"))(
      "on the reruns of a generated trial with %s, seed %i",
      async (kind, seed) => {
        const { scenario, failOn } = generatedTrial(kind, seed);
        const gate = `--seed ${seed} --fail-on ${failOn}`;
        folder.write("s.yaml", JSON.stringify(scenario));
        await trial(`run s.yaml ${gate} --report page.html --out s.json`);
        const original = embedded("page.html");
        for (const setting of ["cluster.brokers=5", "mode=kraft", "duration=400ms"]) {
          const [key, value] = setting.split("=");
          await expectSameRerun(
            original,
            { set: [{ key, value }] },
            `run s.yaml ${gate} --set ${setting}`,
          );
        }
        const [first, ...others] = scenario.faults;
        for (const [edit, faults] of [
          [{ off: [0] }, others],
          [{ moved: [[0, 700_000]] }, [{ ...first, at: "700ms" }, ...others]],
          [{ moved: [[0, 60_000_000]] }, [{ ...first, at: "60s" }, ...others]],
        ]) {
          folder.write("edited.yaml", JSON.stringify({ ...scenario, faults }));
          await expectSameRerun(
            original,
            { faults: "written", ...edit },
            `run edited.yaml ${gate}`,
          );
        }
        const late = { ...noChanges(original), moved: [[0, 60_000_000]] };
        expect(recordRerun({ original, changes: late }).summary).toSatisfy(
          ({ status, hasFailed }) => hasFailed || status === "inconclusive",
        );
      },
    );

    it("on the reruns of a failure file, which never claim a fix", async () => {
      folder.write("s.yaml", JSON.stringify(generatedTrial("loss", 1).scenario));
      await trial("run s.yaml --seed 1 --fail-on loss --out s.json");
      await trial("view s.json --out stored.html");
      const original = embedded("stored.html");
      for (const [key, value] of [
        ["linger.ms", "7"],
        ["faults[0].at", "2s"],
      ])
        await expectSameRerun(
          original,
          { set: [{ key, value }] },
          `replay s.json --set ${key}=${value}`,
        );
      const changes = { ...noChanges(original), set: [{ key: "acks", value: "all" }] };
      const { trial: fixed } = recordRerun({ original, changes });
      const { out } = await trial("replay s.json --set acks=all --variations 0 --json");
      expect([fixed.fingerprint, fixed.status]).toEqual([
        JSON.parse(out).fingerprint,
        "inconclusive",
      ]);
    });

    it("on the largest lag of a comparison, and on the exit code of its loss", async () => {
      const scenario = {
        timeouts: "fast",
        duration: "5s",
        topics: [{ name: "orders", partitions: 2, config: { "min.insync.replicas": 2 } }],
        producers: [{ rate: 10 }],
        consumers: [{}],
        faults: [
          { partition: "leader(orders-0)", peers: "brokers", at: "2s", for: "1s" },
          { kill: "leader(orders-0)", at: "2900ms", for: "4s" },
        ],
      };
      folder.write("s.yaml", JSON.stringify(scenario));
      await trial(
        "campaign s.yaml --seeds 1..2 --workers 0 --with acks=1,all --fail-on loss --report w.html",
      );
      const {
        failure,
        tables: [{ rows, columns }],
      } = embedded("w.html", "sweep");
      const { cells } = rows.find(({ name }) => name === "largest lag in a partition");
      const [, lag] = /lag of up to (\d+)/.exec(JSON.stringify(failure));
      for (const { amount } of cells) expect(Number(lag)).toBeGreaterThanOrEqual(amount);
      expect((await trial(columns[0].command.replace(/^.*? trial /, ""))).code).toBe(1);
    });

    it.each(
      soakOnly(
        ["retention-overtakes-group", "orders-0@251", "deletes it: the log now starts"],
        ["compaction", "accounts-0@3", "deletes it: compaction"],
        ["transfers-zombie", "accounts-2@30", "its transaction was aborted"],
        ["transfers-zombie", "accounts-2@31", "marker"],
      ),
    )("on %s and its record %s", async (name, record, words) => {
      const { out } = await trial(`run ${name} --seed 1 --report page.html`);
      const page = await open("page.html");
      await expectSameResult(page, out);
      expect(await expectSameRecord(page, `${name} --seed 1`, record)).toContain(words);
    });

    it("on the state after each step of a counterexample, and on its rerun", async () => {
      const scenario = {
        duration: "1s",
        cluster: { brokers: 4, zookeeper: 1 },
        topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
        producers: [{ count: 3, sends: [], config: { acks: 1 } }],
        steps: ["write b1", "kill b1"],
      };
      folder.write("steps.yaml", JSON.stringify(scenario));
      await trial("run steps.yaml --seed 1 --fail-on loss --out steps.json");
      await trial("view steps.json --out steps.html");
      const page = await open("steps.html");
      for (const [index, [, , , ...logs]] of (await cellsOf(page, ".step-table table")).entries()) {
        await page.locator(".step-table button").nth(index).click();
        const replicas = await cellsOf(page, ".state table:not(.log)");
        const shown = replicas.map(([, role, end]) =>
          role === "down" ? role : `[${"ab".slice(0, end)}]`,
        );
        expect(shown).toEqual(logs);
      }
      await page.click("#tab-run");
      expect(await textOf(page, ".run")).toContain("these faults: b1 is killed");
      await page.click("#run-again");
      expect([await textOf(page, ".top .badge"), await textOf(page, "#outcome .badge")]).toEqual([
        "FAILED",
        "FAILED",
      ]);
    });

    it("on a campaign's failed gates, in a new folder that is then moved", async () => {
      const gates = "--fail-on loss --fail-on p99>1ms";
      const campaign = `campaign acks-1-loss --seeds 1..${sized(2, 6)} --workers 0 --set load=0.4 ${gates}`;
      const { code, out } = await trial(`${campaign} --report out/page.html`);
      expect(code).toBe(1);
      for (const name of ["out", "store"])
        renameSync(join(folder.path, name), join(folder.path, `moved-${name}`));
      const page = await open("moved-out/page.html");
      await expectSameResult(page, out);
      const kinds = page.locator(".failures > li");
      expect(await kinds.locator("b").allInnerTexts()).toEqual([
        "--fail-on loss",
        "--fail-on p99>1ms",
      ]);
      expect(await kinds.locator(".seeds > :nth-child(2)[href]").count()).toBe(2);

      await page.getByLabel("Filter the trials").fill("FAILED seed 2");
      await page.reload();
      await opened(page);
      expect(await page.locator(".trials > ul > li").allInnerTexts()).toEqual([
        expect.stringContaining("seed 2 failed"),
      ]);

      await kinds.locator("a").first().click();
      const reproduce = page.locator(".commands li", { hasText: "Reproduce" }).locator("code");
      const command = (await reproduce.textContent())
        .replace(/^.*? trial /, "")
        .replaceAll('"', "");
      const again = await trial(command);
      expect(again.code).toBe(1);
      await expectSameResult(page, again.out);
    });
  },
);
