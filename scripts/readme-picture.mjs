/** Writes docs/report.png, the README's picture of an HTML report. Run it with `npm run picture`. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { launchBrowser } from "../lab/package/testing/browser.ts";

const ROOT = resolve(import.meta.dirname, "..");
/** The trial whose result the README shows. */
const TRIAL = ["jepsen-2013", "--seed", "1"];
const VIEWPORT = { width: 1400, height: 1130 };

const folder = mkdtempSync(join(tmpdir(), "readme-picture-"));
const browser = await launchBrowser();
try {
  const report = join(folder, "report.html");
  execFileSync(process.execPath, [join(ROOT, "bin/trial.js"), "view", ...TRIAL, "--out", report], {
    cwd: folder,
    stdio: "inherit",
  });
  const page = await browser.newPage({ viewport: VIEWPORT, colorScheme: "light" });
  await page.goto(pathToFileURL(report).href);
  await page.locator(".story").waitFor();
  await page.getByRole("tab", { name: "Cause" }).click();
  // The timeline is drawn in the next frame.
  await page.evaluate(() => new Promise((drawn) => requestAnimationFrame(() => setTimeout(drawn))));
  await page.screenshot({ path: join(ROOT, "docs/report.png") });
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
