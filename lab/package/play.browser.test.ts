/**
 * Tests the playground in a real browser. It must open from disk with no network requests, and work
 * with a mouse, with a keyboard and on a phone.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { findBrowser, INSTALL, launchBrowser } from "./testing/browser.ts";

const present = findBrowser() !== null;
if (!present) console.warn(INSTALL);

describe.runIf(present)("the playground", () => {
  const folder = mkdtempSync(join(tmpdir(), "trial-play-"));
  const file = join(folder, "play.html");
  const problems: string[] = [];
  let browser: Browser;

  async function open(hash = "", width = 1440, height = 900, language = "en-GB"): Promise<Page> {
    const context = await browser.newContext({ viewport: { width, height }, locale: language });
    const page = await context.newPage();
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") problems.push(message.text());
    });
    page.on("pageerror", (error) => problems.push(String(error)));
    page.on("request", (request) => {
      if (!/^(file|data|blob):/.test(request.url())) problems.push(`request ${request.url()}`);
    });
    await page.goto(`file://${file}${hash}`);
    await page.waitForFunction(() => document.documentElement.dataset["live"] !== undefined);
    return page;
  }

  const text = (page: Page, selector: string) => page.locator(selector).first().innerText();
  /** Skips to the end of the simulated time instead of watching the animation. */
  const skip = async (page: Page) => {
    await page.waitForSelector("main.playing:not(.busy)");
    await page.locator(".track").press("End");
  };
  const description = (page: Page, words: string | RegExp) =>
    expect.poll(() => text(page, ".headline"), { timeout: 20_000 }).toMatch(words);

  beforeAll(async () => {
    const build = join(import.meta.dirname, "../../scripts/build-page.mjs");
    const { buildPlayground } = (await import(build)) as {
      buildPlayground: (file: string) => Promise<void>;
    };
    await buildPlayground(file);
    browser = await launchBrowser();
  }, 300_000);

  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  afterEach(() => {
    // No test may cause a console error or a network request.
    expect(problems.splice(0)).toEqual([]);
  });

  it("completes a lesson and restores it from the shared link", async () => {
    const page = await open("#q=second-broker");
    expect(await text(page, "h1")).toBe("What if a second broker dies?");
    await description(page, /^Idle/);
    for (const step of [0, 1]) {
      await page.locator(".steps .now button.main").click();
      await skip(page);
      await expect.poll(() => page.locator(".steps .done").count()).toBe(step + 1);
    }
    await page.getByRole("button", { name: "An immediate error" }).click();
    await page.locator(".steps .now button.main").click();
    await skip(page);
    await description(page, "f is rejected: 2 brokers must be in sync, but only broker 1 is.");
    expect(await text(page, ".done:nth-child(3) .result")).toMatch(
      /^✗ Not quite. Nothing for 30 seconds/,
    );
    expect(await text(page, ".gauges .alarm")).toMatch(/UnderReplicatedPartitions\s*1/);
    const board = await text(page, ".board");
    await page.getByRole("button", { name: "Copy link" }).click();
    const link = new URL(page.url()).hash;
    expect(link.length).toBeLessThan(250);
    const other = await open(link);
    expect(await text(other, ".board")).toBe(board);
    await other.close();
    await page.close();
  });

  it("completes a lesson using only the keyboard", async () => {
    const page = await open("#q=acks-0");
    await page.locator(".guesses button").first().focus();
    await page.keyboard.press("Enter");
    await expect.poll(() => page.evaluate(() => document.activeElement?.className)).toBe("main");
    await page.keyboard.press("Enter");
    await skip(page);
    expect(await text(page, ".result")).toMatch(/^✓ Correct\./);
    await page.close();
  });

  it("sends, kills, steps back, forks and undoes with the keyboard", async () => {
    const page = await open("#q=free");
    await page.keyboard.press("s");
    await expect.poll(() => page.url()).toContain("send_p1_orders_d");
    await skip(page);
    await expect.poll(() => text(page, ".chips")).toMatch(/d safe, 1\.\d ms/);
    await page.keyboard.press("1");
    await description(page, "Broker 1 has stopped, but nobody has noticed yet.");
    await page.keyboard.press("ArrowLeft");
    await page.keyboard.press("ArrowLeft");
    // Acting in the past forks the run, so broker 1 is never killed.
    await page.keyboard.press("3");
    await description(page, "Broker 3 has stopped, but nobody has noticed yet.");
    expect(page.url()).not.toContain("kill_b1");
    await page.goBack();
    await expect.poll(() => page.url()).toContain("kill_b1");
    await page.close();
  });

  it("compares settings side by side and changes them at runtime", async () => {
    const page = await open("#q=free&do=0.1~kill_b3;0.2~send_p1_orders_d&t=3");
    await page.getByLabel("acks", { exact: true }).selectOption("1");
    await page.getByRole("button", { name: "compare side by side" }).click();
    await expect.poll(() => page.locator(".side").count()).toBe(2);
    await expect
      .poll(() => page.locator(".chips").allInnerTexts())
      .toEqual([
        expect.stringContaining("d no response yet"),
        expect.stringContaining("d accepted by the leader"),
      ]);
    await page.getByRole("button", { name: "Both are identical up to 0.2 s." }).click();
    await page.getByRole("button", { name: "Stop comparing" }).click();
    await page.getByLabel("min.insync.replicas").selectOption("3");
    await page.getByRole("button", { name: "change it now" }).click();
    await expect.poll(() => page.url()).toContain("min.insync.replicas");
    await page.close();
  });

  it("shows a story's clusters side by side and asks before the decisive block", async () => {
    const page = await open("#q=story-kip-101-loss&blocks=4");
    await expect.poll(() => page.locator(".side-head").allInnerTexts()).toEqual(["old", "new"]);
    expect(await text(page, ".lesson")).not.toContain("nobody has it any more");
    await page.getByRole("button", { name: "Only the new one" }).click();
    await page.getByRole("button", { name: "Run", exact: true }).click();
    await skip(page);
    await expect.poll(() => text(page, ".dock")).toMatch(/^✓ Correct\./);
    const logs = page.locator(".side").filter({ hasText: "old" }).locator(".cell b");
    expect(await logs.allInnerTexts()).toEqual(["a", "a", "a"]);
    await page.close();
  });

  it("works on a phone, in Vietnamese and as an embedded board", async () => {
    const phone = await open("", 390, 844, "vi-VN");
    expect(await text(phone, "h1")).toBe("Một record đi đâu?");
    const wide = await phone.evaluate(() => document.documentElement.scrollWidth);
    expect(wide).toBeLessThanOrEqual(390);
    await phone.getByRole("button", { name: "Gửi một record" }).click();
    await skip(phone);
    await expect.poll(() => text(phone, ".chips")).toContain("an toàn");
    await phone.close();
    const embedded = await open("#q=acks-1&embed", 700, 600);
    expect(await embedded.locator("header, .lesson, .what-if").count()).toBe(0);
    expect(await embedded.locator(".board").count()).toBe(1);
    await embedded.close();
    const broken = await open("#q=free&do=1~explode_b1");
    expect(await text(broken, "[role=alert]")).toContain('no command "explode"');
    await broken.close();
  });
});
