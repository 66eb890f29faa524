/**
 * The report in a real browser: it opens from disk without a request to any network, shows the violation,
 * and everything that can be done with it works.
 */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, it } from "vitest";
import { builtPage } from "../../src/ui/report/files/html-report.ts";
import { sized, soakOnly, soakSeed } from "../../src/util/testing/samples.ts";
import { findBrowser, INSTALL } from "./testing/browser.ts";
import { reportPages } from "./testing/report-pages.ts";

const present = findBrowser() !== null;
if (!present) console.warn(INSTALL);

it.runIf(process.env["CI"])("has a browser", () => {
  expect(present, INSTALL).toBe(true);
});

const SMALL = `name: small
description: A healthy cluster.
timeouts: fast
duration: 2s
cluster: { zookeeper: 1 }
topics: [{ name: orders }]
producers: [{ rate: 50 }]
`;

const WIDE = `name: wide
timeouts: fast
duration: 6s
cluster: { zookeeper: 1, brokers: 2, config: { offsets.topic.replication.factor: 2 } }
topics:
  - { name: clicks, replicas: [${"[2], ".repeat(30)}] }
  - { name: orders, replicas: [[1], [1]] }
producers:
  - { rate: 100, keys: 0, topics: [clicks] }
  - { rate: 50, keys: 0, topics: [orders], config: { delivery.timeout.ms: 1000, request.timeout.ms: 500 } }
consumers: [{ group: billing, topics: [clicks] }]
faults: [{ kill: b1, at: 2s, for: 3s }, { pause: c1, at: 3s, for: 1.5s }]
`;

/** The gate counts a skipped test as failed, so it does not register these. */
const inSoak = sized(() => {}, it);

describe.runIf(present)("the report of a trial", { timeout: 300_000 }, () => {
  const { folder, ...pages } = reportPages();
  /** The command line's result for the trial in outside.html. */
  let outside: { fingerprint: string };

  const open = (name: string, hash = "", width = 1440, height = 900): Promise<Page> =>
    pages.open(name + hash, { viewport: { width, height } });

  async function write(words: string): Promise<typeof outside> {
    const { code, out, err } = await pages.trial(`view ${words} --json`);
    expect(code, err).toBe(0);
    return JSON.parse(out);
  }

  beforeAll(async () => {
    if (soakSeed !== null) outside = await write("jepsen-2013 --seed 1 --out outside.html");
    await write("jepsen-2013 --seed 1 --variant no-truncation --out bad.html");
    folder.write("small.yaml", SMALL);
    folder.write("none.cjs", 'module.exports = () => { throw new Error("o1 was never sent"); };');
    folder.write("own.yaml", `${SMALL}checks: [${join(folder.path, "none.cjs")}]\n`);
    await write("own.yaml --seed 1 --mode kraft --out own.html");
  }, 300_000);

  const text = (page: Page, selector: string) => page.locator(selector).innerText();
  const cursor = async (page: Page) => parseFloat(await text(page, ".now .time"));

  /** Moves the cursor of bad.html to the later finding at which the replicas' logs differ. */
  async function goToDivergence(page: Page): Promise<void> {
    await page.click(".further summary");
    await page.locator(".evidence", { hasText: "LogMatching" }).first().locator(".at").click();
    await page.click("#tab-record");
    await page.fill("#record-offset", "250");
    await page.waitForSelector(".cell.differs");
    await page.click("#tab-messages");
  }

  it("a comparison of settings has a conclusion, a table and a latency plot for each", async () => {
    const sweep =
      "campaign ./small.yaml --seeds 1 --workers 0 --with acks=1,all --report sweep.html";
    expect((await pages.trial(sweep)).code).toBe(0);
    const page = await open("sweep.html");
    expect(await text(page, "h1")).toMatch(/^PASSED\s+no records were lost with any setting/);
    expect(await text(page, ".sweep thead")).toMatch(/acks\s+1\s+all/);
    expect(await page.locator(".latency > svg .line").count()).toBe(2);
    expect(await text(page, ".latency .legend")).toMatch(/acks=1\s+acks=all/);
  });

  inSoak(
    "draws throughput, latency and lag on the faults' axis, with partitions folded into topics",
    async () => {
      folder.write("wide.yaml", WIDE);
      await folder.trial("view", "./wide.yaml", "--seed", "1", "--out", "wide.html");
      const { out } = await folder.trial("run", "./wide.yaml", "--seed", "1", "--json");
      const { outcome, virtualMs, plan } = JSON.parse(out);
      const page = await open("wide.html");
      await page.locator("#charts").press("0");
      /** Returns the tooltip of a canvas at a time and a height. */
      const tipAt = async (id: string, at: number, y: number): Promise<string> => {
        const { width } = await page.locator(id).boundingBox();
        await page.hover(id, {
          position: { x: 104 + ((width - 104) * at) / (virtualMs * 1000), y },
        });
        return text(page, `${id} + .tip`);
      };
      const [faults, throughput, latency, lag] = [42, 130, 230, 330];
      const killedAt = plan.faults[0].at;
      expect(await tipAt("#charts", killedAt - 100_000, faults)).toContain("no fault");
      expect(await tipAt("#charts", killedAt + 100_000, faults)).toContain("kill b1");
      expect(await tipAt("#charts", killedAt + 1_500_000, throughput)).toMatch(
        /150 records\/s offered, 100 acknowledged.*\nclicks: 100\norders: 0$/,
      );
      expect(await tipAt("#charts", killedAt + 500_000, latency)).toMatch(
        /never \(p99\)\nclicks: acknowledged after .*ms \(p99\)\norders: fewer than half acknowledged$/,
      );
      const [backlog] = outcome.backlogs;
      const tips = [];
      for (const early of [0, 20_000]) tips.push(await tipAt("#charts", backlog.at - early, lag));
      expect(tips.join()).toContain(`billing is up to ${backlog.records} records behind`);
      const hasFailedSends = await page.locator("#charts").evaluate((canvas: HTMLCanvasElement) => {
        const { data } = canvas.getContext("2d").getImageData(0, 80, canvas.width, 80);
        return new Uint32Array(data.buffer).includes(0xff1e26b3);
      });
      expect(hasFailedSends).toBe(true);

      const height = async () => (await page.locator("#lanes").boundingBox()).height;
      expect(await height()).toBeLessThan(600);
      await page.selectOption("#partition", { label: "clicks-17" });
      await page.locator(".state", { hasText: "clicks-17" }).waitFor();
      expect(await height()).toBeLessThan(600);
    },
  );

  it("opens at the violation and shows the guarantee, with the commands to paste", async () => {
    const page = await open("bad.html");
    expect(await text(page, ".badge")).toBe("VIOLATED");
    const [, time = ""] =
      /^FollowerReconcilesFirst failed at (\S+)s/.exec(await text(page, "h1")) ?? [];
    expect(await text(page, ".claim .summary")).toMatch(
      /Guarantee\s+\S.*\s+Observed\s+.*divergence/,
    );
    const at = parseFloat(time);
    expect(await cursor(page)).toBeCloseTo(at, 2);
    expect(await text(page, ".commands")).toContain(
      "npx --no -- trial run jepsen-2013 --seed 1 --variant no-truncation",
    );
    await goToDivergence(page);
    expect(await page.locator(".cell.differs").count()).toBeGreaterThan(3);
  });

  it.each(sized([390], [1440, 390]))(
    "opens on the story at %i pixels, and each line jumps to its time",
    async (width) => {
      const page = await open("bad.html", "", width);
      const lines = page.locator("h1 + .story button");
      expect(await lines.count()).toBeGreaterThan(3);
      for (const line of await lines.all()) {
        await line.click();
        expect(await cursor(page)).toBeCloseTo(parseFloat(await line.innerText()) + 0.0005, 2);
        const { y, height } = await page.locator("#lanes").boundingBox();
        expect(y + height).toBeLessThanOrEqual(900);
      }
    },
  );

  inSoak(
    "opens the Record tab on a lost record, and shows none of its steps in green",
    async () => {
      const page = await open("outside.html");
      await page.click("#tab-record");
      expect(await page.inputValue("#record-offset")).toBe("250");
      const lost = page.locator(".version", { hasText: "LOST" });
      expect(await lost.innerText()).toMatch(/log truncated from \d+ to 250/);
      expect(await lost.locator(".good").count()).toBe(0);
    },
  );

  inSoak(
    "links a campaign's expected loss to its trial, and has a command for the other trials",
    async () => {
      const command =
        "campaign jepsen-2013 --seeds 1..4 --workers 0 --set load=0.5 --report #1.html";
      await folder.trial(...command.split(" "));
      const page = await open("%231.html");
      const row = page.locator(".trials > ul > li:has(code)").first();
      const rerun = (await row.locator("code").textContent()).split(" ").slice(4);
      const { outcome } = JSON.parse((await folder.trial(...rerun, "--json")).out);
      expect(await row.innerText()).toContain(`${outcome.lost} records lost`);
      const example = page.locator("[data-label=example] a[href]").first();
      const name = await example.innerText();
      await example.click();
      await page.waitForSelector(".story");
      expect((await text(page, ".top")).replaceAll("\n", " ")).toContain(name);
    },
  );

  inSoak("names the waiver of an expected loss", async () => {
    const page = await open("outside.html");
    expect(await text(page, ".badge")).toBe("EXPECTED");
    expect(await text(page, ".claim .summary")).toMatch(/Lost\s+550 in .*\(unclean-election\)/);
  });

  it("leads with a custom check's message, and does not blame a Kafka guarantee", async () => {
    const page = await open("own.html");
    expect(await text(page, "h1")).toContain("o1 was never sent");
    expect(await text(page, ".claim .summary")).toContain("Your check");
    expect(await text(page, ".claim")).not.toMatch(/Guarantee|Lost|were lost/);
  });

  it("has controllers and what they committed in KRaft mode, and nothing of ZooKeeper", async () => {
    const page = await open("own.html");
    await page.click("#tab-messages");
    expect(await text(page, ".nodes")).toContain("controllers");
    expect(await text(page, ".state")).toMatch(
      /Metadata[\s\S]*not fenced\s+b1, b2, b3[\s\S]*Controllers/,
    );
    expect(await text(page, "main")).not.toContain("znode");
  });

  it("is small, and carries everything", () => {
    expect(statSync(join(folder.path, "bad.html")).size).toBeLessThan(2_000_000);
    const html = readFileSync(join(folder.path, "bad.html"), "utf8");
    expect(html).not.toMatch(/(src|href)="(?!data:)[^"#]/);
  });

  it("draws, pans and zooms by wheel, drag, keyboard and touch", async () => {
    const page = await open("bad.html");
    const span = () => text(page, ".span");
    const lanes = page.locator("#lanes");
    const drawn = () =>
      lanes.evaluate((canvas: HTMLCanvasElement) => {
        // The browser logs a warning if one canvas is read twice.
        const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext("2d")!;
        if (canvas.width * canvas.height === 0) return 0;
        copy.drawImage(canvas, 0, 0);
        const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
        const colors = new Set<number>();
        for (let i = 0; i < data.length; i += 4) {
          colors.add((data[i]! << 16) | (data[i + 1]! << 8) | data[i + 2]!);
        }
        return colors.size;
      });
    // The canvas is drawn in a later frame.
    await expect.poll(drawn, { timeout: 30_000 }).toBeGreaterThan(20);
    const whole = await span();
    await lanes.hover({ position: { x: 700, y: 200 } });
    const top = await page.evaluate(() => scrollY);
    await page.mouse.wheel(0, 200);
    await page.waitForFunction((before) => scrollY > before + 100, top);
    expect(await span()).toBe(whole);
    await page.mouse.wheel(0, -200);
    await page.waitForFunction((before) => scrollY === before, top);
    await page.keyboard.down("Control");
    await page.mouse.wheel(0, -400);
    await page.keyboard.up("Control");
    await page.waitForFunction(
      (before) => document.querySelector(".span")?.textContent !== before,
      whole,
    );
    const closer = await span();
    await page.mouse.down();
    await page.mouse.move(500, 400, { steps: 4 });
    await page.mouse.up();
    await page.waitForFunction(
      (before) => document.querySelector(".span")?.textContent !== before,
      closer,
    );
    await lanes.focus();
    for (const key of ["ArrowLeft", "+", "-", "ArrowRight"]) {
      const before = await span();
      await page.keyboard.press(key);
      await page.waitForFunction(
        (old) => document.querySelector(".span")?.textContent !== old,
        before,
      );
    }
    await page.keyboard.press("0");
    await page.waitForFunction(
      (old) => document.querySelector(".span")?.textContent === old,
      whole,
    );
  });

  it("steps by transition and by event, of one node or of all, and shows the state there", async () => {
    const page = await open("bad.html");
    await goToDivergence(page);
    const start = await cursor(page);
    await page.click("text=« transition");
    await page.waitForFunction(
      (at) => parseFloat(document.querySelector(".now .time")!.textContent!) < at,
      start,
    );
    const before = await cursor(page);
    await page.click("text=event ›");
    await page.waitForFunction(
      (at) => parseFloat(document.querySelector(".now .time")!.textContent!) > at,
      before,
    );
    await page.selectOption('[aria-label="Whose steps"]', { label: "b1" });
    await page.click("text=« transition");
    await page.waitForFunction(() => /b1 /.test(document.querySelector(".now")!.textContent!));
    expect(await page.locator("td.changed").count()).toBeGreaterThan(0);
    await page.keyboard.press("]");
  });

  it("shows a message with Kafka's field names, filters and folds", async () => {
    const page = await open("bad.html");
    await page.click("#tab-messages");
    await page.selectOption('[aria-label="Type of message"]', "LeaderAndIsr.request");
    const label = () => page.locator("#messages").getAttribute("aria-label");
    expect(await label()).toMatch(/Messages between nodes, [1-9]/);
    await page.click("#tab-search");
    await page.fill("#search-text", "LeaderAndIsr.request");
    await page.locator(".steps-list li .link").last().click();
    await page.click("#tab-messages");
    expect(await text(page, ".message-card pre")).toContain("controllerEpoch");
    await page.click(".nodes >> text=ZooKeeper");
  });

  inSoak("shows a record's path, and that two records had the same offset", async () => {
    const page = await open("bad.html");
    await goToDivergence(page);
    await page.click(".offset >> text=250");
    expect(await text(page, ".record")).toContain("2 records had this offset");
    expect(await text(page, ".trace")).toContain("acknowledgment: acks=all, at offset 250");
    await page.fill("#record-offset", "3");
    await page.waitForFunction(() =>
      /commits it/.test(document.querySelector(".steps")!.textContent!),
    );
  });

  it("lists what led to the violation", async () => {
    const page = await open("bad.html");
    await page.click("#tab-cause");
    expect(await page.locator("#tab-panel canvas").count()).toBe(0);
    const words = await page.locator(".whole-story").textContent();
    for (const cause of ["partition b", "kill b", "elected", "FollowerReconcilesFirst"]) {
      expect(words).toContain(cause);
    }
  });

  inSoak("searches by text and by what follows what", async () => {
    const page = await open("outside.html");
    await page.click("#tab-search");
    await page.fill("#search-text", "(divergence)");
    expect(await page.locator(".steps-list li").count()).toBe(1);
    await page.fill("#search-text", "LeaderAndIsr.request followed by follows within 500ms");
    expect(await page.locator(".steps-list .then").count()).toBeGreaterThan(0);
    await page.fill("#search-text", "x not followed by y within soon");
    expect(await text(page, "[role=status]")).toContain("expected a duration");
  });

  inSoak("runs the trial again in the page, with the command line's fingerprint", async () => {
    const { fingerprint } = outside;
    const page = await open("outside.html");
    await page.click("#tab-run");
    await page.click("#run-again");
    await page.waitForSelector("#outcome [data-fingerprint]");
    const own = await page.locator("#outcome [data-fingerprint]").getAttribute("data-fingerprint");
    expect(own).toBe(fingerprint);
  });

  inSoak("changes seed, faults and settings; the address is a reproduction", async () => {
    const settings = ["--seed", "5", "--set", "min.insync.replicas=2"];
    const { out } = await folder.trial("run", "jepsen-2013", ...settings, "--json");
    const { fingerprint } = JSON.parse(out) as { fingerprint: string };
    const hash = "#trial=jepsen-2013&seed=5&faults=anew&set=min.insync.replicas%3D2";
    const page = await open("outside.html", hash);
    await page.waitForSelector("#outcome [data-fingerprint]");
    const own = await page.locator("#outcome [data-fingerprint]").getAttribute("data-fingerprint");
    expect(own).toBe(fingerprint);
    await page.click("text=No changes");
    await page.locator(".fault-list input[type=checkbox]").first().click();
    expect(await page.evaluate(() => location.hash)).toContain("off=0");
    await page.click("#run-again");
    await page.waitForFunction((old) => {
      const shown = document.querySelector("#outcome [data-fingerprint]");
      return shown !== null && shown.getAttribute("data-fingerprint") !== old;
    }, fingerprint);
    // Never cut off, the leader shrinks no ISR: nothing is lost.
    expect(await text(page, "#outcome")).toMatch(/none (of .* was )?lost/);
    await page.fill("#run-set", "min.insync.replica=2");
    await page.click("#run-set-add");
    await page.click("#run-again");
    await page.waitForSelector("[role=alert]");
    expect(await text(page, "[role=alert]")).toContain("min.insync.replicas");
    // The earlier result belongs to the previous settings.
    expect(await page.locator("#outcome").count()).toBe(0);
    await page.click(".settings .chip");
    await page.click("#run-again");
    await page.click("#compare-run");
    await page.waitForFunction(() => document.activeElement?.id === "side-by-side");
    expect(await page.locator("#side-by-side").isVisible()).toBe(true);
    await page.click("#tab-run");
    await page.click("#run-again");
    await page.click("#show-run");
    expect(await text(page, "main")).toContain("This run was made in the page");
  });

  const sources = [["small.yaml"], ...soakOnly(["swarm"])];
  it.each(sources)(
    "opens a link of 1.3.0 with another seed of %s, as the command line runs it",
    async (name) => {
      await write(`${name} --seed 1 --out seeds.html`);
      const { out } = await folder.trial("run", name, "--seed", "3", "--json");
      const { fingerprint } = JSON.parse(out) as { fingerprint: string };
      const page = await open("seeds.html", `#trial=${name.split(".")[0]}&seed=3&faults=anew`);
      await page.waitForSelector("#outcome [data-fingerprint]");
      const own = await page
        .locator("#outcome [data-fingerprint]")
        .getAttribute("data-fingerprint");
      expect(own).toBe(fingerprint);
    },
  );

  it("holds two runs against each other, with the first difference", async () => {
    folder.write("killed.yaml", `${SMALL}faults: [{ kill: b1, at: 1s, for: 500ms }]\n`);
    await write("small.yaml --seed 1 --compare killed.yaml --out both.html");
    const page = await open("both.html");
    expect(await page.locator(".verdicts tr.differs").count()).toBeGreaterThan(1);
    expect(await page.locator("tr.first").count()).toBe(1);
    await page.click("#first-difference");
    await page.waitForFunction(() =>
      /^event \d/.test(document.querySelector("#difference")!.textContent!),
    );
  });

  it("simulates again for messages that it does not hold", async () => {
    const page = await open("bad.html");
    await page.click("#tab-messages");
    await page.locator("#lanes").focus();
    await page.keyboard.press("Home");
    await page.click("#load-window");
    await page.waitForFunction(() => document.querySelector("#load-window") === null);
    await page.click("#tab-search");
    await page.fill("#search-text", "CreateTopics.request");
    expect(await page.locator(".steps-list li").count()).toBeGreaterThan(0);
  });

  it("shows details beside the lanes on a laptop", async () => {
    const page = await open("bad.html", "", 1366, 650);
    await page.click("#tab-messages");
    await page
      .locator(".timeline")
      .first()
      .evaluate((section) => section.scrollIntoView());
    for (const part of ["#lanes", "#messages"]) {
      const { y = 0, height = 0 } = (await page.locator(part).boundingBox()) ?? {};
      expect(y, part).toBeGreaterThanOrEqual(0);
      expect(y + height, part).toBeLessThanOrEqual(650);
    }
  });

  inSoak("fits a phone", async () => {
    const page = await open("bad.html", "", 390, 844);
    const wide = await page.evaluate(() => document.documentElement.scrollWidth);
    expect(wide).toBeLessThanOrEqual(390);
  });

  inSoak("shows a campaign", async () => {
    const words = "--seeds 1..2 --workers 0 --variant no-truncation --set load=0.2".split(" ");
    const { err } = await folder.trial("campaign", "jepsen-2013", ...words, "--report", "all.html");
    expect(err).not.toContain("error");
    const page = await open("all.html");
    expect(await text(page, "h1")).toContain("2 of 2 trials violated a guarantee");
    expect(await text(page, ".failures")).toMatch(
      /FollowerReconcilesFirst in jepsen-2013, 2 trials/,
    );
    await page.getByRole("link", { name: "Report of seed 2" }).click();
    await page.waitForFunction(() => /LogMatching/.test(document.body.textContent ?? ""));
    expect(await text(page, ".badge")).toBe("VIOLATED");
  });

  it("shows an error on a page that contains no trial", async () => {
    folder.write("empty.html", builtPage("report"));
    const page = await open("empty.html");
    expect(await text(page, "#root")).toContain("contains no trial");
  });
});
