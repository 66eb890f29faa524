/** Compares the playground with an independent replay: after random actions, and after each step of a lesson. */
import type { Page } from "playwright-core";
import seedrandom from "seedrandom";
import { describe, expect, it } from "vitest";
import { LESSONS } from "../../src/ui/playground/lessons/lessons.ts";
import { LANGUAGES } from "../../src/ui/playground/texts/languages.ts";
import { seeds, sized, subset } from "../../src/util/testing/samples.ts";
import { findBrowser } from "./testing/browser.ts";
import { expectTrueBoard, type Replay } from "./testing/play-oracle.ts";
import {
  linkOf,
  press,
  ready,
  skip,
  textOf,
  usePlayground,
  viewOf,
  visit,
} from "./testing/play-page.ts";

/** Each question's answer, read from the run at the end of its step. It is false if no answer fits. */
const ANSWERS: { [step: string]: (run: Replay) => string | false } = {
  "first-record 1": (run) =>
    run.producedTo.size === 1 &&
    run.appends.filter((one) => one.value === "d" && !one.asLeader).length === 2 &&
    "fetched",
  "partitions 2": (run) => `offset-${run.offsets("d", 1)}`,
  "keys 2": (run) => {
    const home = (value: string) =>
      run.partitions.filter(({ partition }) => run.offsets(value, partition).length > 0);
    return (
      home("5").length === 1 &&
      (home("5")[0].partition === home("4")[0].partition ? "same" : "different")
    );
  },
  "offsets 2": (run) =>
    run.leader() !== 1 && run.offsets("e")[0] === run.offsets("d")[0] + 1 && "next",
  "retention 1": (run) => run.times("d") === 1 && (run.offsets("d").length === 1 ? "kept" : "gone"),
  "compaction 1": (run) =>
    run.offsets("1").length === 0 && (run.offsets("3")[0] === 2 ? "gap" : "moved-up"),
  "leader-dies 1": (run) => Math.abs(run.took("d") - 8) < 1 && "eight-seconds",
  "replication-factor 1": (run) =>
    run.acknowledged.has("d") ? "broker-2" : run.failed.has("d") ? "rejected" : "waits",
  "who-may-lead 2": (run) => (run.leader() === 2 ? "yes" : run.log(2).records.length === 3 && "no"),
  "unclean-election 2": (run) =>
    run.leader() !== 2 ? "waits" : run.offsets("d").length > 0 ? "kept" : "lost",
  "two-leaders 1": (run) =>
    run.leader() !== 1 && (run.log(1).state.role === "leader" ? "still-leads" : "steps-down"),
  "acks-all 2": (run) => (run.failed.has("e") ? "error" : run.took("e") < 1 ? "majority" : "waits"),
  "acks-1 2": (run) =>
    run.acknowledged.has("d") &&
    (run.offsets("d").length > 0 ? "resent" : run.leader() === 2 && "lost"),
  "acks-0 1": (run) =>
    run.acknowledged.has("d") ? "success" : run.failed.has("d") ? "error" : "waits",
  "second-broker 3": (run) =>
    run.acknowledged.has("f") ? "acknowledged" : run.failed.has("f") ? "error" : "nothing",
  "high-watermark 1": (run) =>
    run.offsets("d").length === 1 && (run.times("d") > 0 ? "of-leader" : "nobody"),
  "more-replicas 1": (run) =>
    run.appends.filter(({ value }) => value === "d").length === 5 && "five-times",
  "group-shares 1": (run) =>
    [...run.assigned.values()].map(({ length }) => length).join() === "2,2" && "two-each",
  "more-members 1": (run) =>
    [...run.assigned.values()].filter(({ length }) => length === 0).length === 1 && "idle",
  "lag 2": (run) =>
    ({ a: "beginning", d: "committed-offset" })[run.processed.get("c1")[3]] ?? "next-sent",
  "read-twice 2": (run) => ({ a: "again", b: "with-b" })[run.processed.get("c2")[0]] ?? "next-sent",
  "slow-member 1": (run) => ["skipped", "waits", "twice"][run.times("a")],
  "consumer-protocol 1": (run) =>
    run.assigned.get("c1").length > 0 && (run.assigned.get("c2").length > 0 ? "at-once" : "waits"),
  "consumer-protocol 3": (run) =>
    ["both-wait", "one-waits", "none-waits"][run.times("c") + run.times("d")],
  "duplicates 1": (run) => ["lost", "once", "twice"][run.offsets("d").length],
  "idempotence 1": (run) => ["gives-up", "once", "twice"][run.offsets("d").length],
  "exactly-once 1": (run) =>
    run.offsets("a").length === 1 && (run.times("a") > 0 ? "read" : "hidden"),
  "controller 1": (run) => (run.took("d") < 0.1 ? "yes" : "after-election"),
  "controller-majority 2": (run) => (run.leader() === 2 ? "broker-2" : "nobody"),
  "zookeeper 1": (run) =>
    run.acknowledged.has("d") ? "works" : run.failed.has("d") ? "fails" : "waits",
};

/** Each round of a random test takes these actions, in a random order. */
const ROUND = "send send fault fault pause pause other change rewind reload back".split(" ");

/** Takes one kind of action, with random details. The page is paused afterward. */
async function takeAction(page: Page, name: string, random: () => number): Promise<void> {
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)];
  const click = async (selector: string): Promise<void> => {
    const buttons = page.locator(`${selector}:enabled`);
    const button = buttons.nth(Math.floor(random() * (await buttons.count())));
    if ((await button.count()) > 0) await button.click();
    await skip(page);
  };
  const actions = {
    send: () => click("button.send"),
    fault: () => click(".broker button"),
    other: () => click(pick([".machines button", ".members button", ".grow-tools button"])),
    async change() {
      const name = pick(["acks", "min"]);
      await page.locator(`select[name=${name}]`).selectOption({ index: pick([0, 1, 2]) });
      await click(".choices ~ .tools button:last-child");
    },
    // The page decides by the wall clock where a pause falls, so the seed picks the next moment.
    async pause() {
      const link = await linkOf(page);
      await press(page, "Play");
      await page.locator(".track").press("ArrowUp");
      await expectTrueBoard(page);
      link.set("t", (Number(link.get("t")) + pick([0.0004, 0.3, 2, 9.5, 20, 35])).toFixed(6));
      await visit(page, `#${link}`);
    },
    async rewind() {
      const { width } = await page.locator(".track").boundingBox();
      await page.locator(".track").click({ position: { x: width * (0.5 + random() / 2), y: 30 } });
    },
    async reload() {
      await linkOf(page);
      const view = await viewOf(page);
      await page.reload();
      await ready(page);
      expect(await viewOf(page)).toEqual(view);
    },
    async back() {
      await linkOf(page);
      const view = await viewOf(page);
      await click("button.send");
      await page.goBack();
      await expect.poll(() => viewOf(page)).toEqual(view);
    },
  };
  await actions[name]();
}

async function playLesson(page: Page, id: string, language: string): Promise<void> {
  await visit(page, `#q=${id}&lang=${language}`);
  const { ui, lessons } = LANGUAGES[language];
  for (const [i, { answers, then }] of lessons[id].steps.entries()) {
    const guess = Object.keys(answers ?? {})[(id.length + i + Number(language === "en")) % 3];
    if (answers !== undefined) await press(page, answers[guess]);
    await page.locator(".steps .now button.main").click();
    await skip(page);
    const run = await expectTrueBoard(page);
    const result = await textOf(page, ".steps .last .result");
    expect(result).toContain(then);
    if (answers === undefined) continue;
    const right = ANSWERS[`${id} ${i + 1}`](run) as string;
    expect(await page.locator(".last .answer").getAttribute("data-answer")).toBe(right);
    expect(result).toContain(answers[right]);
    expect(result).toContain(guess === right ? ui.right : ui.wrong);
  }
}

describe.runIf(findBrowser() !== null)("the playground agrees with the logs", () => {
  const open = usePlayground();

  it.each(seeds([1], 4))("after each random action of seed %i", async (seed) => {
    const random = seedrandom(String(seed));
    const pick = (...values: string[]) => values[Math.floor(random() * values.length)];
    const cluster = [
      `mode=${pick("kraft", "zookeeper")}&brokers=${pick("3", "3", "4")}&partitions=${pick("1", "1", "3")}`,
      `replicas=${pick("2", "3", "3")}&min=${pick("1", "2")}&acks=${pick("0", "1", "1", "all", "all")}`,
    ];
    const page = await open(`#q=free&${cluster.join("&")}`);
    for (let round = 0; round < sized(1, 3); round++) {
      for (const left = [...ROUND]; left.length > 0; ) {
        await takeAction(page, left.splice(Math.floor(random() * left.length), 1)[0], random);
        await expectTrueBoard(page);
      }
    }
  });

  it("about failed commands, stopped clients and consumers without a group", async () => {
    const actions = [
      "reassign orders 1,9",
      "consumer r1 orders",
      "poll r1",
      "pause c1",
      "kill p1",
      "send p1 orders d",
    ];
    const link = new URLSearchParams(actions.map((command, i) => ["a", `${2 * i + 1} ${command}`]));
    const page = await open(`#q=free&${link}&t=12`);
    expect(await textOf(page, ".commands")).toMatch(/INVALID_REPLICA_ASSIGNMENT.*p1 was down/s);
    expect(await textOf(page, ".track")).toContain("(failed)");
    expect(await textOf(page, "[data-producer=p1]")).toContain("down");
    expect(await textOf(page, "[data-member=c1]")).toContain("paused");
    expect(await page.locator("[data-member=r1] .done i").allInnerTexts()).toEqual(["a", "b", "c"]);
  });

  it("in a story, whose prose is in the page's language", async () => {
    const page = await open("#q=story-flush&lang=vi");
    expect(await textOf(page, ".story")).toContain("Một tác vụ định kỳ");
  });

  const lessons = subset(LESSONS, ({ id }) => id === "lag" || id === "duplicates");
  it.each(lessons)("in the lesson $id, in each language", async ({ id }) => {
    const page = await open(`#q=${id}`);
    for (const language of Object.keys(LANGUAGES)) await playLesson(page, id, language);
  });
});
