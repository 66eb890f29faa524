/**
 * Tests the playground in a real browser. It must open from disk with no network requests, and work
 * with a mouse, with a keyboard and on a phone.
 */
import axe from "axe-core";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { soakOnly, subset } from "../../src/util/testing/samples.ts";
import { findBrowser, INSTALL } from "./testing/browser.ts";
import {
  linkOf,
  playOut,
  press,
  readBoard,
  ready,
  skip,
  textOf,
  usePlayground,
  viewOf,
  visit,
} from "./testing/play-page.ts";

const present = findBrowser() !== null;
if (!present) console.warn(INSTALL);

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
/** The first two steps of acks-1, as 1.3.0 wrote them. */
const LOST = "#q=acks-1&do=0.2~cut_b1_from_b2,b3;0.5~send_p1_orders_d;1.6~kill_b1&t=15.6";

async function doStep(page: Page): Promise<void> {
  if (await page.locator(".guesses").isVisible())
    await page.locator(".guesses button").first().click();
  await page.locator(".steps .now button.main").click();
  await skip(page);
}

async function playText(page: Page, text: string): Promise<void> {
  if (!(await page.locator(".course").isVisible())) await page.locator(".as-text").click();
  await page.locator("textarea").fill(text);
  await page.locator(".course button.main").click();
  await ready(page);
}

async function choose(page: Page, settings: { [name: string]: string }): Promise<void> {
  for (const [name, value] of Object.entries(settings))
    await page.locator(`select[name=${name}]`).selectOption(value);
}

const headings = (page: Page) => page.locator(".side-head").allInnerTexts();
const selected = (page: Page) =>
  page.locator(".choices select").evaluateAll((all) => all.map((one) => one.value).join(" "));

async function expectSameAfterReload(page: Page): Promise<void> {
  await linkOf(page);
  const view = await viewOf(page);
  await page.reload();
  await ready(page);
  expect(await viewOf(page)).toEqual(view);
}

async function seriousViolations(page: Page): Promise<string[]> {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() =>
    globalThis.axe.run({ resultTypes: ["violations"] }),
  );
  return violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target).join("; ")}`);
}

describe.runIf(present)("the playground", () => {
  const open = usePlayground();
  /** The gate leaves out the tests that wait for the clock, and further cases of a rule. */
  const inSoak = it.each(soakOnly([]));

  it("keeps a lesson's step, verdict and loss in step with the board", async () => {
    const page = await open(LOST);
    expect(await page.locator(".steps .done").count()).toBe(2);
    expect(await textOf(page, ".headline")).toBe("d was acknowledged, but is lost.");
    await press(page, "Send a record");
    await skip(page);
    expect(await page.locator(".result").count()).toBe(0);
    await press(page, "Back to the lesson");
    await doStep(page);
    expect(await page.locator(".steps .done").count()).toBe(3);
    await page.goBack();
    await expect.poll(() => page.locator(".steps .done").count()).toBe(2);
    await visit(page, "#q=acks-1");
    await press(page, "cut broker 1 off from brokers 2 and 3 · send d");
    await page.locator(".track").press("ArrowUp");
    await doStep(page);
    expect((await readBoard(page)).logs[0].cells).toEqual(["0 a", "1 b", "2 c", "3 d?"]);
    expect(await textOf(page, ".headline")).toBe(
      "d is acknowledged by the leader alone, broker 1.",
    );
    await visit(
      page,
      `${LOST.replace("&t=15.6", ";16~send_p1_orders_e_f_g_h_i_j_k_l_m_n_o_p_q_r_e")}&t=18`,
    );
    const { totals, sent, read } = await readBoard(page);
    expect(totals).toEqual({ acknowledged: 19, read: 18, lost: 1, duplicated: 0 });
    expect(sent[0]).toEqual({ value: "d", outcome: "acknowledged", isLost: true });
    expect(read[0].values).not.toContain("d");
    const { x, y, width } = await page.locator(".track").boundingBox();
    await page.mouse.move(x + width - 1, y + 10);
    await page.mouse.down();
    await page.mouse.move(x + 1, y + 10, { steps: 3 });
    expect(await page.evaluate(() => String(getSelection()))).toBe("");
    expect(await textOf(page, "[data-total=lost]")).toBe("0 lost");
  });

  it("completes a lesson, acts, forks and undoes with the keyboard", async () => {
    const page = await open("#q=acks-0");
    await page.locator(".guesses button").first().press("Enter");
    await expect.poll(() => page.evaluate(() => document.activeElement?.className)).toBe("main");
    await page.keyboard.press("Enter");
    await skip(page);
    expect(await textOf(page, ".result")).toMatch(/^✓ Correct\./);
    // A key that is pressed while a link opens is not lost.
    await page.evaluate(() => {
      const send = () =>
        document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "s", bubbles: true }));
      addEventListener("popstate", send, { once: true });
    });
    await visit(page, "#q=free");
    await page.waitForSelector("main.playing");
    await skip(page);
    expect(await textOf(page, ".chips")).toMatch(/d safe, 1\.\d ms/);
    await page.keyboard.press("1");
    await skip(page);
    expect(await textOf(page, ".headline")).toBe(
      "Writes wait: broker 1 is down, but is still the leader.",
    );
    await page.keyboard.press("Home");
    // Acting in the past forks the run, so broker 1 is never killed.
    await page.getByRole("button", { name: "Broker 3: kill" }).press("Enter");
    await ready(page);
    expect(await page.evaluate(() => document.activeElement?.ariaLabel)).toBe("Broker 3: start");
    expect(page.url()).not.toContain("kill+b1");
    await page.goBack();
    await expect.poll(() => page.url()).toContain("kill+b1");
  });

  it("starts the learner's cluster, and compares it with what is in force", async () => {
    const page = await open("#q=free");
    await choose(page, { replicas: "5" });
    expect(await textOf(page, ".what-if .problem")).toBe(
      "5 replicas need 5 brokers, but this cluster would have 3.",
    );
    expect(await page.getByRole("button", { name: "compare side by side" }).isDisabled()).toBe(
      true,
    );
    await choose(page, { mode: "zookeeper", brokers: "5", partitions: "3", replicas: "2" });
    await press(page, "Start this cluster");
    await choose(page, { acks: "1" });
    await press(page, "change it now");
    await press(page, "zk2: kill");
    await skip(page);
    await choose(page, { mode: "kraft", acks: "0" });
    await press(page, "compare side by side");
    await expectSameAfterReload(page);
    expect(await selected(page)).toBe("zookeeper 5 3 2 2 1 1");
    expect(await headings(page)).toEqual([
      "metadata mode = ZooKeeper, acks = 1",
      "metadata mode = KRaft, acks = 0",
    ]);
    expect(await page.locator(".machines .gone b").allInnerTexts()).toEqual(["zk2", "ctl2"]);
  });

  it("reports a mistyped command where it was typed, and keeps the run", async () => {
    const page = await open("#q=free&a=0.1+send+p1+orders+user_1%3Aa+k%3A%7E&t=1");
    const view = await viewOf(page);
    expect(await textOf(page, ".chips")).toMatch(/user_1:a safe.*k:~ safe/s);
    await playText(page, "1 kil b2");
    expect(await textOf(page, ".course .problem")).toContain(
      'no command "kil". Did you mean "kill"?',
    );
    expect(await page.locator("textarea").inputValue()).toBe("1 kil b2");
    await page.keyboard.press("Escape");
    expect(await viewOf(page)).toEqual(view);
    await page.evaluate(() => {
      navigator.clipboard.writeText = () => Promise.reject(new Error("denied"));
    });
    await press(page, "Copy link");
    expect(await textOf(page, "header")).toContain("did not allow copying");
    await visit(page, "#q=free&do=0.5~kill_b3;1~explode_b1&t=2&lang=vi");
    expect(await textOf(page, "footer [role=alert] span")).toBe(
      "Không thực hiện được “explode b1”: ở đây không có “explode”.",
    );
    expect(await page.locator("textarea").inputValue()).toBe("0.5 kill b3\n1 explode b1");
    expect(await page.locator(".broker.down").count()).toBe(1);
  });

  it("runs the clock until an action is resolved, and whenever Play is pressed", async () => {
    const page = await open("#q=free&speed=4");
    await press(page, "+ add a partition");
    await playOut(page);
    expect(await page.locator(".broker .lane").count()).toBe(6);
    expect(await page.getByLabel("key", { exact: true }).isVisible()).toBe(true);
    const before = Number((await linkOf(page)).get("t"));
    await press(page, "Play");
    await expect
      .poll(async () => Number.parseFloat(await textOf(page, ".clock span")))
      .toBeGreaterThan(before + 0.01);
  });

  inSoak("runs the clock until a copy, a loss, a timeout or an outage has happened", async () => {
    const page = await open("#q=free&speed=4");
    for (const name of ["+ add a broker", "+ copy orders-0 to broker 4"]) {
      await press(page, name);
      await playOut(page);
    }
    expect((await readBoard(page)).logs.at(-1)).toEqual({
      replica: "orders-0 b4",
      cells: ["0 a", "1 b", "2 c"],
    });
    await playText(
      page,
      "0.1 alter p1 acks=1\n1 cut b1 from b2,b3\n1.5 send p1 orders d\n2 kill b1",
    );
    await playOut(page);
    expect(await textOf(page, ".chips")).toContain("d acknowledged, then lost");
    await visit(page, "#q=free&mode=zookeeper&speed=4");
    for (const name of ["zk2: kill", "zk3: kill", "Broker 2: kill", "Send a record"])
      await press(page, name);
    await playOut(page);
    expect(await textOf(page, ".chips")).toMatch(/d failed/);
    await visit(page, "#q=free&speed=4");
    for (const name of ["Broker 2: kill", "Broker 3: kill"]) await press(page, name);
    await playOut(page);
    expect(await textOf(page, ".headline")).toMatch(/^Writes have stopped/);
  });

  inSoak(
    "says why a comparison cannot run, and keeps a lesson's consumer through a reload",
    async () => {
      const page = await open("#q=exactly-once");
      await choose(page, { acks: "1" });
      expect(await textOf(page, ".what-if .problem")).toContain("need acks=all");
      await choose(page, { acks: "all" });
      await press(page, "+ add a consumer");
      await skip(page);
      await expectSameAfterReload(page);
      await visit(page, "#q=exactly-once&vs.acks=1");
      expect(await textOf(page, ".boards [role=alert]")).toContain("need acks=all");
      await press(page, "Stop comparing");
      expect(await page.locator("[role=alert]").count()).toBe(0);
      await visit(page, "#q=free&replicas=2&vs.brokers=2&a=0.1+kill+b3&t=1");
      expect(await textOf(page, ".boards [role=alert]")).toContain("“kill b3” needs b3");
      expect(await textOf(page, ".what-if")).not.toContain("no difference");
      await visit(page, "#q=zookeeper");
      await doStep(page);
      await page.locator(".track").press("Home");
      await choose(page, { mode: "kraft" });
      await press(page, "compare side by side");
      await skip(page);
      expect(await page.locator(".machines .gone b").allInnerTexts()).toEqual([
        "zk2",
        "zk3",
        "ctl2",
        "ctl3",
      ]);
      await doStep(page);
      expect(await page.locator(".headline").allInnerTexts()).toEqual(
        Array(2).fill(expect.stringMatching(/^Writes wait/)),
      );
    },
  );

  it("shows a story's clusters side by side and asks before the decisive block", async () => {
    const page = await open("#q=story-kip-101-loss&blocks=4");
    expect(await headings(page)).toEqual(["old", "new"]);
    expect(await page.locator(".result").count()).toBe(0);
    await press(page, "Only the new one");
    await press(page, "Run");
    await skip(page);
    expect(await textOf(page, ".dock")).toMatch(/^✓ Correct\./);
    expect(await page.locator(".side").first().locator(".cell b").allInnerTexts()).toEqual([
      "a",
      "a",
      "a",
    ]);
    expect(await page.locator("[data-total=lost] b").allInnerTexts()).toEqual(["1", "0"]);
    await visit(page, "#q=story-session-moved&blocks=9");
    expect(await textOf(page, ".headline")).toBe("This cluster has no brokers.");
  });

  it("works on a phone, in Vietnamese and as an embedded board", async () => {
    const page = await open("", { ...PHONE, locale: "vi-VN" });
    expect(await textOf(page, "h1")).toBe("Một record đi đâu?");
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(
      390,
    );
    // A swipe that starts on the timeline scrolls the page.
    const { x, y } = await page.locator(".track").boundingBox();
    const input = await page.context().newCDPSession(page);
    const touch = (type: string, touchPoints: object[]) =>
      input.send("Input.dispatchTouchEvent", { type, touchPoints });
    await touch("touchStart", [{ x: x + 20, y: y + 20 }]);
    for (const up of [20, 60, 120, 200]) await touch("touchMove", [{ x: x + 20, y: y - up }]);
    await touch("touchEnd", []);
    await expect.poll(() => page.evaluate(() => scrollY)).toBeGreaterThan(0);
    await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
    await page.getByRole("button", { name: "Dạng văn bản" }).tap();
    await page.keyboard.press("Escape");
    await doStep(page);
    await doStep(page);
    expect(await page.locator(".ending .link").isVisible()).toBe(true);
    await visit(page, "#q=acks-1&embed");
    expect(await page.locator("header, .lesson, .what-if").count()).toBe(0);
    expect(await page.locator(".board").count()).toBe(1);
  });

  const VIEWS = [
    [LOST],
    [
      "#q=free&partitions=3&vs.acks=1&details&a=0.1+pause+b3&a=0.2+send+p1+orders+ann%3Ad&t=1",
      "As text",
    ],
    ["#q=lag&a=0.1+kill+c1&a=0.2+kill+ctl1&a=0.3+kil&t=1", "Questions"],
    ["#q=story-kip-101-loss&blocks=4", "Glossary"],
  ].flatMap(([hash, dialog]) => [1280, 390].map((width) => ({ hash, dialog, width })));
  it.each(subset(VIEWS, (_, i) => i === 0))(
    "has no serious axe violation at $width in $hash",
    async ({ hash, dialog, width }) => {
      const page = await open(hash, { viewport: { width, height: 800 }, reducedMotion: "reduce" });
      for (const name of dialog === undefined ? [null] : [null, dialog]) {
        if (name !== null) await press(page, name);
        for (const colorScheme of ["light", "dark"] as const) {
          await page.emulateMedia({ colorScheme });
          expect(await seriousViolations(page), colorScheme).toEqual([]);
        }
      }
    },
  );
});
