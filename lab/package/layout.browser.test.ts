/** Every kind of report, at desktop and phone width: no result is hidden, and no labels overlap. */
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { soakSeed, subset } from "../../src/util/testing/samples.ts";
import { findBrowser, launchBrowser } from "./testing/browser.ts";
import { seriousFindings } from "./testing/report-pages.ts";

const COMMANDS = {
  trial: "run jepsen-2013 --seed 1 --set load=0.2",
  why: "explain jepsen-2013 --seed 1 --set load=0.5 --why --workers 0",
  group: "run rebalance-storm --seed 1 --set load=0.2",
  campaign: "campaign acks-1-loss kip-101-data-loss --seeds 1..2 --workers 0 --set load=0.4",
  settings:
    "campaign acks-1-loss --seeds 1 --workers 0 --with acks=0,1,all --with min.insync.replicas=1,2",
  audit: "audit fast.properties --seeds 1 --workers 0 --set rate=2 --set timeouts=fast",
};

const PAGES = subset(Object.keys(COMMANDS), (name) => name === "trial");

/** Runs in the page. Keeps the box of each text in a canvas's current frame. */
function recordCanvasText() {
  const { prototype } = CanvasRenderingContext2D;
  const { fillText, clearRect } = prototype;
  prototype.clearRect = function (...args) {
    this.canvas.labels = [];
    clearRect.apply(this, args);
  };
  prototype.fillText = function (text, x, y, most = Infinity) {
    const width = Math.min(most, this.measureText(text).width);
    const left = x - width * ({ center: 0.5, right: 1 }[this.textAlign] ?? 0);
    this.canvas.labels?.push({ text, left, right: left + width, top: y - 4, bottom: y + 4 });
    fillText.call(this, text, x, y, most === Infinity ? undefined : most);
  };
}

/** Runs in the page. Describes each layout defect. */
function findDefects() {
  const defects = [];
  const boxOf = (element) => ({
    text: element.textContent,
    ...element.getBoundingClientRect().toJSON(),
  });
  const check = (labels, width) => {
    labels.forEach((a, i) => {
      if (a.left < -1 || a.right > width + 1) defects.push(`cut off: ${a.text}`);
      for (const b of labels.slice(0, i)) {
        const overlaps =
          a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
        if (overlaps) defects.push(`overlap: ${a.text} | ${b.text}`);
      }
    });
  };
  for (const canvas of document.querySelectorAll("canvas")) {
    if (!(canvas.labels?.length > 0)) defects.push("a canvas has no labels");
    check(canvas.labels ?? [], canvas.clientWidth);
  }
  for (const plot of document.querySelectorAll(".plot > svg")) {
    const labels = [...plot.querySelectorAll("text")].map(boxOf);
    if (labels.length < 4) defects.push("a plot has no axes");
    if (labels.some(({ height }) => height < 10)) defects.push("a plot's labels are too small");
    check(labels, innerWidth);
  }
  for (const element of document.querySelectorAll("td, th, dd, h1, code, .badge, [role=tab]")) {
    const edge = element.closest(".panel, .state")?.getBoundingClientRect().right ?? innerWidth;
    const { text, right } = boxOf(element);
    if (right > edge + 1) defects.push(`off-screen: ${text}`);
  }
  return defects;
}

describe.runIf(findBrowser() !== null)("the layout of the reports", { timeout: 300_000 }, () => {
  const folder = new TestFolder();
  const results = {};
  let browser: Browser;

  beforeAll(async () => {
    folder.write("fast.properties", "min.insync.replicas=1\n");
    for (const name of PAGES) {
      const { out } = await folder.trial(
        ...COMMANDS[name].split(" "),
        "--json",
        "--report",
        `${name}.html`,
      );
      results[name] = JSON.parse(out);
    }
    browser = await launchBrowser();
  }, 300_000);

  afterAll(async () => {
    await browser?.close();
    folder.remove();
  });

  async function open(name: string, width = 1280) {
    const page = await browser.newPage({ viewport: { width, height: 900 } });
    await page.addInitScript(recordCanvasText);
    await page.goto(`file://${join(folder.path, name)}.html`);
    await page.waitForFunction(
      () =>
        document.documentElement.dataset["opened"] !== undefined &&
        [...document.querySelectorAll("canvas")].every(({ labels }) => labels !== undefined),
    );
    return page;
  }

  const cases = PAGES.flatMap((name) => [1280, 390].map((width) => [name, width]));
  it.each(cases)("the %s page is legible at %i pixels", async (name, width) => {
    const page = await open(name, width);
    expect(await page.evaluate(findDefects)).toEqual([]);
    for (const tab of await page.locator("#tab-record, #tab-messages").all()) {
      await tab.click();
      await expect.poll(() => page.evaluate(findDefects), { timeout: 10_000 }).toEqual([]);
    }
    if (soakSeed !== null) expect(await seriousFindings(page)).toEqual([]);
    if (name !== "settings" && name !== "why") {
      const headline = await page.locator("h1").innerText();
      expect(headline.toLowerCase()).toBe(results[name].headline.toLowerCase());
    }
    await page.close();
  });

  it("a trial's page names the release and the backend", async () => {
    const page = await open("trial");
    expect(await page.locator(".top").innerText()).toContain("Kafka 3.9 (model)");
    expect(await page.locator(".facts").innerText()).toContain("Kafka before 2.7");
  });

  if (PAGES.includes("why"))
    it("the page of `explain --why` has every point, jump and answer", async () => {
      const page = await open("why");
      const { curves, remedies } = results.why.why;
      expect(results.why.report).toBe("why.html");
      expect(await page.locator(".why circle").count()).toBe(
        curves.flatMap(({ points }) => points).length,
      );
      expect(await page.locator(".remedies dd").count()).toBe(remedies.length);
      expect(await page.locator(".needed").innerText()).toMatch(/Needed\s+\S+ s\s+partition/);
      const { at } = curves.at(-1).jumps.at(-1).events.at(-1);
      await page.locator(".jump button").last().click();
      await page.locator(".now .time", { hasText: (at / 1e6).toFixed(6) }).waitFor();
    });

  if (PAGES.includes("audit"))
    it("an incident with an outage has no green badge", async () => {
      const page = await open("audit");
      const hit = results.audit.incidents.filter(({ result }) => result?.measures.noWrites > 0);
      expect(hit.some(({ result }) => result.status === "passed")).toBe(true);
      for (const { name } of hit) expect(await page.locator(`#${name} .passed`).count()).toBe(0);
    });
});
