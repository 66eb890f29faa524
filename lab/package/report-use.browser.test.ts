/** A trial's report keeps its state in the link, and works with a keyboard and with a finger. */
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, it } from "vitest";
import { sized, soakSeed } from "../../src/util/testing/samples.ts";
import { findBrowser } from "./testing/browser.ts";
import {
  goToTime,
  opened,
  PATIENT,
  reportPages,
  seriousFindings,
  textOf,
} from "./testing/report-pages.ts";

const SCENARIO = `name: small
kafka: "4.4"
timeouts: fast
duration: 7s
cluster: { config: { offsets.topic.num.partitions: 1, group.initial.rebalance.delay.ms: 3000 } }
topics: [{ name: customer-orders, partitions: 2, replicationFactor: 1 }]
producers: [{ rate: 20, keys: 0, padding: 300 }]
consumers: [{ group: billing }]
faults: [{ kill: b1, at: 4s, for: 1.2s }, { kill: b2, at: 4.2s, for: 1.6s }, { kill: b3, at: 4.4s, for: 2s }]
`;

/** Runs in the page. Returns all that it shows, once nothing is being computed. */
async function shownView() {
  const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  while (/Running/.test(document.body.innerText)) await pause(50);
  const fields = [...document.querySelectorAll("input:not(#go-to), select")];
  return {
    text: document.body.innerText,
    fields: fields.map(({ value, checked }) => [value, checked]),
    marked: [...document.querySelectorAll("[aria-selected=true], [aria-pressed=true]")].map(
      ({ textContent }) => textContent,
    ),
  };
}

describe.runIf(findBrowser() !== null)("using a report", { timeout: 600_000 }, () => {
  const { folder, open, trial } = reportPages();

  beforeAll(async () => {
    folder.write("small.yaml", SCENARIO);
    const { code, err } = await trial("view small.yaml --seed 1 --out small.html");
    expect(code, err).toBe(0);
  }, 120_000);

  const expectView = (page: Page, view: unknown) =>
    expect.poll(() => page.evaluate(shownView), PATIENT).toEqual(view);

  const inTab = (tab: string, act: (page: Page) => Promise<unknown>) => async (page: Page) => {
    await page.click(`#tab-${tab}`);
    await act(page);
  };
  const ACTIONS = [
    (page: Page) => goToTime(page, "4.25"),
    (page: Page) => page.getByLabel("Zoom in").click(),
    (page: Page) => page.selectOption("#partition", "customer-orders-1"),
    (page: Page) => page.selectOption('[aria-label="Whose steps"]', "b2"),
    inTab("cause", (page) =>
      page
        .locator(".cause summary")
        .last()
        .click()
        .then(() => page.waitForURL(/toggled=/)),
    ),
    inTab("record", (page) => page.fill("#record-offset", "12")),
    inTab("search", (page) => page.fill("#search-text", "at ctl3 & 100%")),
    inTab("messages", async (page) => {
      await page.locator(".nodes .node").first().click();
      await page.getByLabel("heartbeats").click();
      await page.press("#messages", "ArrowDown");
      await page.keyboard.press("Escape");
    }),
    inTab("run", async (page) => {
      await page.fill("#run-set", "topics[0].partitions=1");
      await page.click("#run-again");
      await page.click("#show-run");
    }),
    inTab("run", async (page) => {
      await page.locator(".fault-list input[type=checkbox]").first().click();
      await page.click("#run-again");
      await page.click("#compare-run");
    }),
  ];

  it("gives the same view after a reload, Back, a changed hash and in another browser", async () => {
    const page = await open("small.html");
    const views = [];
    // The soak starts elsewhere in the list. A rerun with one partition has no choice of partitions.
    const first = (soakSeed ?? 0) % 8;
    for (const act of [
      ...ACTIONS.slice(first, 8),
      ...ACTIONS.slice(0, first),
      ...ACTIONS.slice(8),
    ]) {
      await act(page);
      views.push({ view: await page.evaluate(shownView), url: page.url() });
    }
    expect(new Set(views.map(({ url }) => url)).size).toBe(ACTIONS.length);
    const rerun = views.at(-2);
    expect(rerun.view.text).toMatch(/This run was made in the page[\s\S]*customer-orders-0/);
    expect(rerun.view.text).not.toMatch(/· customer-orders-1/);
    for (const { view, url } of views.toReversed()) {
      while (page.url() !== url) await page.goBack();
      await expectView(page, view);
    }
    const shared = await open(`small.html${new URL(rerun.url).hash}`);
    await expectView(shared, rerun.view);
    for (const { view, url } of sized([views[7]], views)) {
      await shared.goto(url);
      await expectView(shared, view);
      await shared.reload();
      await opened(shared);
      await expectView(shared, view);
    }
    await shared.goto(
      `${rerun.url.split("#")[0]}#at=x&zoom=9s..1s&tab=no&partition=no&offset=-1&show=%`,
    );
    expect(await textOf(shared, "[aria-selected=true]")).toBe("Cause");
  });

  it("does with a keyboard what a mouse does", async () => {
    const page = await open("small.html");
    await goToTime(page, "soon");
    expect(await textOf(page, "[role=alert]")).toContain("expected a time");
    // The group's first rebalance takes three seconds, in which its lag grows.
    const lags = [];
    await page.focus("#charts");
    for (const _ of [1, 2, 3]) await page.keyboard.press("ArrowDown");
    for (const time of ["2.5", "3.5"]) {
      await goToTime(page, time);
      await page.press("#charts", "ArrowRight");
      lags.push(
        Number(/billing is up to (\d+) records/.exec(await textOf(page, "#charts + .tip"))[1]),
      );
    }
    expect(lags[0]).toBeGreaterThan(0);
    expect(Math.abs(lags[1] - lags[0] - 20)).toBeLessThanOrEqual(5);

    const selected = async () => (await textOf(page, ".state output")).split(" ").at(-1);
    const before = await selected();
    const other = `customer-orders-${1 - Number(before.at(-1))}`;
    while (!(await textOf(page, "#lanes + .tip")).includes(`s ${other}:`))
      await page.press("#lanes", "ArrowDown");
    await page.keyboard.press("Enter");
    expect(await selected()).toBe(other);
    const outage = page.locator(".outage-cause", { hasText: before }).first();
    await outage.evaluate((details) => details.setAttribute("open", ""));
    await outage.locator("button").first().press("Enter");
    expect(await selected()).toBe(before);

    const copy = page.getByLabel("Copy the command: Reproduce");
    await copy.press("Enter");
    expect(await copy.evaluate((button) => button === document.activeElement)).toBe(true);
    await page.keyboard.press("+");
    await page.locator(".span", { hasText: " of " }).waitFor();
    await page.keyboard.press("0");
    await page.locator(".span", { hasNotText: " of " }).waitFor();

    await page.press("#tab-cause", "ArrowRight");
    expect(await textOf(page, ".trace h3")).toMatch(/^p1:\S*\d \(padded to 3\d\d bytes\)$/);
    expect(await textOf(page, ".log")).not.toContain("xxx");
    await page.click("#tab-search");
    await page.fill("#search-text", "to ctl3");
    expect(await page.locator(".steps-list li").first().innerText()).toContain("ctl3");
  });

  it("scrolls, pans, zooms and shows values under a finger", async () => {
    const phone = { viewport: { width: 390, height: 720 }, hasTouch: true, isMobile: true };
    const page = await open("small.html", phone);
    const screen = await page.context().newCDPSession(page);
    /** Moves each finger from `[x, y]` by `[dx, dy]`. */
    const swipe = async (...fingers: number[][]) => {
      const touch = (type: string, share: number) => {
        const points = fingers.map(([x, y, dx, dy], id) => ({
          x: x + dx * share,
          y: y + dy * share,
          id,
        }));
        return screen.send("Input.dispatchTouchEvent", {
          type,
          touchPoints: type === "touchEnd" ? [] : points,
        });
      };
      await touch("touchStart", 0);
      // It rests at the end, so that the page does not fly on.
      for (const share of [0.25, 0.5, 0.75, 1, 1, 1]) await touch("touchMove", share);
      await touch("touchEnd", 1);
    };
    const toTop = (id: string) => page.locator(id).evaluate((canvas) => canvas.scrollIntoView());
    const zoom = () => new URLSearchParams(new URL(page.url()).hash.slice(1)).get("zoom");

    await toTop("#charts");
    await page.tap("#charts", { position: { x: 200, y: 120 } });
    expect(await textOf(page, "#charts + .tip")).toContain("records/s offered");
    await swipe([200, 150, -60, 0], [260, 150, 60, 0]);
    await expect.poll(zoom, PATIENT).not.toBe(null);
    const zoomed = zoom();
    await swipe([300, 150, -100, 0]);
    await expect.poll(zoom, PATIENT).not.toBe(zoomed);
    for (const id of ["#charts", "#lanes"]) {
      await toTop(id);
      const top = await page.evaluate(() => scrollY);
      await swipe([200, 250, 0, -150]);
      await page.waitForFunction((before) => scrollY > before + 50, top);
    }
  });

  it.each(sized([1280], [1280, 390]))(
    "has nothing serious for axe-core at %i pixels",
    async (width) => {
      const page = await open("small.html#search=Fetch", { viewport: { width, height: 900 } });
      for (const tab of sized(
        ["record"],
        ["cause", "record", "messages", "search", "run", "compare"],
      )) {
        await page.click(`#tab-${tab}`);
        if (tab === "messages") await page.press("#messages", "ArrowDown");
        if (tab === "run")
          await page.click("#run-again").then(() => page.waitForSelector("#outcome"));
        expect(await seriousFindings(page), tab).toEqual([]);
        if (tab === "run")
          await page.click("#compare-run").then(() => page.waitForSelector(".compare"));
      }
    },
  );
});
