/** Writes the manual's pictures of the playground and of a report. Run it with `npm run picture`. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { launchBrowser } from "../lab/package/testing/browser.ts";

const ROOT = resolve(import.meta.dirname, "..");

const PICTURES = [
  {
    name: "playground",
    command: ["play", "leader-dies"],
    viewport: { width: 1400, height: 868 },
    /** Takes the lesson's first step, which kills the leader and sends a record. */
    async prepare(page) {
      await page.getByRole("button", { name: "About a second" }).click();
      await page.locator(".steps .now button.main").click();
      await page.waitForSelector("main.playing:not(.busy)");
      await page.locator(".track").press("End");
      await page.locator(".steps .done").waitFor();
      await page.locator(".track").blur();
    },
  },
  {
    name: "report",
    command: ["view", "jepsen-2013", "--seed", "1"],
    viewport: { width: 1400, height: 1130 },
    async prepare(page) {
      await page.locator(".story").waitFor();
      await page.getByRole("tab", { name: "Cause" }).click();
    },
  },
];

const folder = mkdtempSync(join(tmpdir(), "pictures-"));
const browser = await launchBrowser();
try {
  for (const { name, command, viewport, prepare } of PICTURES) {
    const file = join(folder, `${name}.html`);
    execFileSync(process.execPath, [join(ROOT, "bin/trial.js"), ...command, "--out", file], {
      cwd: folder,
      stdio: "inherit",
    });
    const page = await browser.newPage({ viewport, colorScheme: "light" });
    await page.goto(pathToFileURL(file).href);
    await prepare(page);
    // The page is drawn in the next frame.
    await page.evaluate(
      () => new Promise((drawn) => requestAnimationFrame(() => setTimeout(drawn))),
    );
    await page.screenshot({ path: join(ROOT, `docs/${name}.png`), animations: "disabled" });
  }
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
