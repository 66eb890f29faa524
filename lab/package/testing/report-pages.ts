/** Opens reports in a browser, and keeps what must not happen there: errors, warnings and requests. */
import { join } from "node:path";
import axe from "axe-core";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { launchBrowser } from "./browser.ts";

/** For `expect.poll`, on a machine that may be busy. */
export const PATIENT = { timeout: 60_000 };

/** Call it in a `describe`. A test's pages are closed after it. */
export function reportPages() {
  const folder = new TestFolder();
  const problems: string[] = [];
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  }, 120_000);
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close();
    expect(problems.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    folder.remove();
  });

  /** `address` is a path in the folder, with or without a fragment. */
  async function open(address: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, ...options });
    page.setDefaultTimeout(PATIENT.timeout);
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") problems.push(message.text());
    });
    page.on("pageerror", (error) => problems.push(String(error)));
    page.on("request", (request) => {
      if (!/^(file|data|blob):/.test(request.url())) problems.push(`request ${request.url()}`);
    });
    await page.goto(`file://${join(folder.path, address)}`);
    await opened(page);
    return page;
  }

  return { folder, open, trial: (command: string) => folder.trial(...command.split(" ")) };
}

export async function opened(page: Page): Promise<void> {
  await page.waitForFunction(() => document.documentElement.dataset["opened"] !== undefined);
}

export const oneLine = (text: string): string => text.replace(/\s+/g, " ").trim();

export async function textOf(page: Page, selector: string): Promise<string> {
  return oneLine(await page.locator(selector).innerText());
}

export async function goToTime(page: Page, time: string): Promise<void> {
  await page.fill("#go-to", time);
  await page.press("#go-to", "Enter");
}

/** Returns the cells of a table's body. */
export function cellsOf(page: Page, selector: string): Promise<string[][]> {
  return page
    .locator(selector)
    .first()
    .evaluate((table: HTMLTableElement) =>
      [...table.tBodies[0].rows].map((row) => [...row.cells].map((cell) => cell.textContent)),
    );
}

/** Returns what axe-core calls serious or critical, in light and in dark mode. */
export async function seriousFindings(page: Page): Promise<string[]> {
  await page.evaluate(`window.axe ?? void (0, eval)(${JSON.stringify(axe.source)})`);
  const findings = [];
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    // Only the colors differ between the modes.
    const only =
      colorScheme === "dark" ? { runOnly: ["color-contrast", "link-in-text-block"] } : {};
    const options = JSON.stringify({ resultTypes: ["violations"], ...only });
    const violations = await page.evaluate(`axe.run(${options}).then((all) => all.violations)`);
    for (const { id, impact, nodes } of violations) {
      if (impact === "serious" || impact === "critical")
        findings.push(`${colorScheme}: ${id}: ${nodes.length} times, as in ${nodes[0].html}`);
    }
  }
  return findings;
}
