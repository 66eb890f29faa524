/** Opens the built playground in a browser, and reads what it shows. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { launchBrowser } from "./browser.ts";

const FILE = pathToFileURL(join(import.meta.dirname, "../../../dist/play.html")).href;

/** Starts a browser for a suite. No test may cause a console error or a network request. */
export function usePlayground(): (hash: string, options?: BrowserContextOptions) => Promise<Page> {
  const problems: string[] = [];
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser?.close());
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close();
    expect(problems.splice(0)).toEqual([]);
  });
  return async (hash, options) => {
    const viewport = { width: 1280, height: 800 };
    const page = await (
      await browser.newContext({ viewport, locale: "en-US", ...options })
    ).newPage();
    page.setDefaultTimeout(120_000);
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") problems.push(message.text());
    });
    page.on("pageerror", (error) => problems.push(String(error)));
    page.on("request", (request) => {
      if (!/^(file|data|blob):/.test(request.url())) problems.push(`request ${request.url()}`);
    });
    await page.goto(FILE + hash);
    await ready(page);
    return page;
  };
}

/** Waits until the engine has answered, and the page has drawn its answer. */
export async function ready(page: Page): Promise<void> {
  await page.evaluate(async () => {
    const frame = () => new Promise(requestAnimationFrame);
    do await frame().then(frame);
    while (!document.documentElement.dataset["live"] || document.querySelector("main.busy"));
  });
}

/** Opens another link in the same page, which is cheaper than a new one. */
export async function visit(page: Page, hash: string): Promise<void> {
  await page.evaluate((next) => {
    const opened = new Promise((done) => addEventListener("popstate", done, { once: true }));
    location.hash = next;
    return opened.then(() => {});
  }, hash);
  await ready(page);
}

export async function press(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name, exact: true }).first().click();
  await ready(page);
}

/** Skips to the end of the simulated time instead of watching the animation. */
export async function skip(page: Page): Promise<void> {
  await ready(page);
  await page.locator(".track").press("End");
  await ready(page);
}

/** Lets the clock run until it stops by itself. */
export async function playOut(page: Page): Promise<void> {
  await ready(page);
  await page.waitForSelector("main:not(.playing):not(.busy)");
}

/** Returns the link once it has the time that the page shows. */
export async function linkOf(page: Page): Promise<URLSearchParams> {
  await ready(page);
  await page.waitForFunction(() => {
    const t = Number(new URLSearchParams(location.hash.slice(1)).get("t"));
    return document.querySelector(".clock span")?.textContent === `${t.toFixed(4)} s`;
  });
  // The address is written at most eight times per second.
  await page.evaluate(() => new Promise((done) => setTimeout(done, 130)));
  return new URLSearchParams(await page.evaluate(() => location.hash.slice(1)));
}

export function textOf(page: Page, selector: string): Promise<string> {
  return page.locator(selector).first().innerText();
}

/** Everything that a reload, Back or a shared link must bring back. */
export function viewOf(page: Page): Promise<string[]> {
  return page
    .locator(".lesson, .sentence, .side-head, .board, .all-totals, .clock span")
    .allInnerTexts();
}

/** Reads the first board. */
export function readBoard(page: Page) {
  return page.evaluate(() => {
    const side = document.querySelector(".side") as HTMLElement;
    const all = (selector: string, within: Element = side) => [
      ...within.querySelectorAll<HTMLElement>(selector),
    ];
    const text = (within: Element, selector: string) =>
      within.querySelector(selector)?.textContent ?? "";
    const { status = "", blocked = "" } = all(".sentence")[0].dataset;
    const totals = all("[data-total]", document.querySelector(".totals") as Element);
    return {
      status,
      blocked: blocked.split(" ").filter(Boolean),
      sentence: text(side, ".sentence"),
      totals: Object.fromEntries(
        totals.map((one) => [one.dataset["total"], Number(text(one, "b"))]),
      ),
      sent: all(".chip").map((chip) => ({
        value: text(chip, "b").split(":").at(-1) as string,
        outcome: chip.dataset["outcome"],
        isLost: chip.dataset["state"] === "lost",
      })),
      logs: all(".broker").flatMap((row) =>
        all(".lane", row).map((lane) => ({
          replica: `${lane.dataset["partition"]} b${row.dataset["broker"]}`,
          cells: all(".cell", lane).map(
            (cell) =>
              `${text(cell, ".offset")} ${text(cell, "b")}${cell.matches(".open") ? "?" : ""}`,
          ),
        })),
      ),
      read: all("[data-member]").map((member) => ({
        name: member.dataset["member"] as string,
        values: all(".done i", member).map((one) =>
          one.textContent?.split(" ")[0].split(":").at(-1),
        ),
      })),
    };
  });
}
