import { existsSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { withKind } from "../waivers/outside.ts";
import { isUnder, WAIVERS, waiversOf } from "../waivers/table.ts";
import { findBug, KNOWN_BUGS, knownBug } from "./catalog.ts";
import { onModelOf } from "./releases.ts";

const LOSS_CHECKS = [["NoAcknowledgedWriteLost"], ["lost-write", "unseen"]];

describe("the catalog of known bugs", () => {
  it.each(KNOWN_BUGS.filter(({ scenario }) => scenario))("has the scenario of $name", (bug) => {
    expect(existsSync(bug.scenario)).toBe(true);
  });

  it("lets filters take a bug's name, although its waiver has another", () => {
    const bug = knownBug("eligible-replicas-cleared");
    const finding = { clause: "K-31", waiver: "nobody-eligible", bug };
    expect(waiversOf(bug.name).map(({ id }) => id)).toEqual(["nobody-eligible"]);
    expect(isUnder(finding, bug.name)).toBe(true);
    expect(isUnder(finding, "nobody-eligible")).toBe(true);
    expect(isUnder(finding, "only-former-replicas-eligible")).toBe(false);
  });

  it("names no waiver after another bug than the one that it reports", () => {
    for (const [id, { bugs }] of Object.entries(WAIVERS)) {
      if (findBug(id) !== undefined) expect(bugs).toEqual([findBug(id).name]);
    }
    const stored = { clause: "C-55", waiver: "taken-for-deleted", bug: knownBug("skipped-marker") };
    expect(isUnder(stored, "skipped-marker")).toBe(true);
    expect(isUnder(stored, "taken-for-deleted")).toBe(false);
  });

  it("blames a bug for lost records only if its harm says so", () => {
    const blamed = Object.values(WAIVERS)
      .filter(({ waives }) => LOSS_CHECKS.some((all) => all.every((one) => waives.includes(one))))
      .flatMap(({ bugs = [] }) => bugs);
    expect(blamed.filter((name) => !/lose|atomicity/.test(findBug(name).harm))).toEqual([]);
  });

  it.each([
    ["added-unnoticed", ["2.8", "3.6"]],
    ["conversion-before-first-generation", ["2.8", "3.6", "3.9", "4.1"]],
    ["member-without-session", ["2.8", "3.6", "3.9"]],
    ["late-stop", ["2.8", "3.6", "4.1", "4.4"]],
    ["missed-deposition", []],
    ["hanging-transaction", []],
    ["empty-zookeeper-log", []],
  ])("knows the releases on which only the model has shown %s", (name, expected) => {
    const releases = ["2.8", "3.6", "3.9", "4.1", "4.4"];
    expect(releases.flatMap((one) => onModelOf(one, knownBug(name)).onlyInModelOf ?? [])).toEqual(
      expected,
    );
  });

  it("starts the releases of each reproduced bug with a version or a range", () => {
    for (const { evidence, versions } of KNOWN_BUGS) {
      if (evidence === "real")
        expect(versions).toMatch(/^(ZooKeeper )?[\d.]+( (to|and) [\d.]+)?( with |$)/);
    }
  });

  it("completes a bug from an older journal with today's evidence", () => {
    const bug = { name: "former-replica-eligible", summary: "", versions: "", report: "gone.md" };
    const stored = { waiver: "former-replica-eligible", clause: "K-31", bug };
    expect(withKind(stored).bug).toEqual(knownBug("former-replica-eligible"));
    const retired = { ...stored, bug: { ...bug, name: "no-longer-listed" } };
    expect(withKind(retired).bug).toMatchObject({ name: "no-longer-listed", evidence: "model" });
  });
});
