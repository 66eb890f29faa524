/** The scenario that shows a bug on real Kafka must give it the same name on the model. */
import { expect, it } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { bugEntry, KNOWN_BUGS } from "../../src/checks/bugs/catalog.ts";
import { waiversOf } from "../../src/checks/waivers/table.ts";
import { subset } from "../../src/util/testing/samples.ts";

/** Without a command that runs its scenario, a bug is tried with seed 1. */
const RUNS = KNOWN_BUGS.flatMap(({ name, command = "", scenario, versions, evidence }) => {
  // The model throws no exceptions, so it cannot show a bug that has no other effect.
  if (waiversOf(name)[0]?.waives.every((check) => check === "KafkaStaysUp")) return [];
  if (bugEntry(name).isOnlyReal) return [];
  // No check fails. `src/trial/settle/lost-quorum.slow.test.ts` runs it.
  if (name === "vote-loop") return [];
  const [, own] = /trial (run .*)$/.exec(command) ?? [];
  if (own === undefined && scenario === undefined) return [];
  const words = (own ?? `run ${name} --seed 1`).replace(/ --real| --clients java/g, "");
  if (versions.startsWith("ZooKeeper")) return { name, words, product: "ZOOKEEPER" };
  if (evidence !== "real") return { name, words, isSuspected: evidence === "model" };
  const stated = versions.match(/\b(3\.9|4\.\d)\b/g);
  return subset(stated, (_, i) => i === stated.length - 1).map((one) => ({
    name,
    words: `${words.replace(/ --kafka \S+/, "")} --kafka ${one}`,
  }));
});

it.each(RUNS)(
  "the model shows $name: $words",
  async ({ name, words, isSuspected, product = "KAFKA" }) => {
    const folder = new TestFolder();
    const { code, out } = await folder.trial(...words.split(" ")).finally(() => folder.remove());
    // A bug fails the command only if it loses records.
    expect(code).toBe(/^ {2}Fails /m.test(out) ? 1 : 0);
    expect(out).toMatch(new RegExp(`^${isSuspected ? "SUSPECTED" : "KNOWN"} ${product} BUG`));
    // The bug stands next to the harm that it caused, and otherwise in a row of its own.
    const rows = out.slice(out.indexOf("\n\n"), out.indexOf("  Bug report")).replace(/\s+/g, " ");
    expect(rows).toContain(` ${name} (`);
  },
);
