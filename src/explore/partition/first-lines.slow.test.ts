/** Checks the record and the offset in a counterexample's description against its table and its replay. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { parseStep } from "../../scenario/steps/steps.ts";
import { RandomStreams } from "../../sim/index.ts";
import { nameOfValue } from "../../trial/steps/pictures.ts";
import { Trial } from "../../trial/trial.ts";
import { sized } from "../../util/testing/samples.ts";
import { ALL_CHANGES, questionWith, settingsArbitrary } from "../testing/questions.ts";
import { confirm } from "./confirm.ts";
import { withTimeouts } from "./question.ts";
import { searchOf } from "./row-search.ts";
import { SmallPartition } from "./small-partition.ts";
import { stepScenario } from "./step-trial.ts";

const SENTENCE =
  /^record (\w) (?:was (acknowledged|read by a consumer|sent)(?: at offset (\d))?, and (.*)|was sent once, and is stored twice|is stored before (\w), .*)$/;

/** What the clients of a replay were told, as `how record offset`, and the log that they read in the end. */
function replayOf(scenario, { result }, host) {
  const trial = new Trial({ scenario, seed: result.seed, ...host });
  trial.run();
  const [told, final] = [new Set(), []];
  for (const op of trial.recorder.ops.list().filter(({ type }) => type === "ok")) {
    for (const { f, records, ...send } of op.value) {
      for (const { value, offset } of records ?? [send]) {
        const how = f === "poll" ? "read by a consumer" : offset === null ? "sent" : "acknowledged";
        if (op.final) final[offset] = nameOfValue(value);
        else told.add(`${how} ${nameOfValue(value)} ${offset ?? undefined}`);
      }
    }
  }
  return { told, final };
}

/** Returns the harm of the steps, or null if the full model does not confirm it. */
function check(question, partition, steps) {
  const host = { variant: question.claim.variant?.variant ?? null, extensions: [] };
  const found = confirm(question, partition, steps, host);
  if (found === null) return null;
  const [, record, how, offset, fate, later] = SENTENCE.exec(found.description);
  const { told, final } = replayOf(stepScenario(question, steps), found, host);
  const { leader, replicas } = found.steps.at(-1).after;
  const last = replicas[leader - 1]?.log ?? [];
  const because = `${found.description} after ${found.steps.map(({ step }) => step).join(", ")}`;
  const holds = (isTrue) => expect(isTrue, because).toBe(true);
  if (found.harm === "duplicate")
    for (const log of [last, final]) holds(log.indexOf(record) < log.lastIndexOf(record));
  if (found.harm === "reorder")
    for (const log of [last, final])
      holds(log.includes(record) && log.indexOf(record) < log.indexOf(later));
  if (found.harm !== "loss") return found.harm;
  holds(told.has(`${how} ${record} ${offset}`));
  const logs = found.steps.flatMap(({ after }) => after.replicas.map(({ log }) => log));
  if (offset !== undefined && record !== "a") holds(logs.some((log) => log[offset] === record));
  if (fate === "is lost") holds(!final.includes(record));
  else if (fate.startsWith("ends up at"))
    holds(final[fate.at(-1)] === record && logs.some((log) => log[fate.at(-1)] === record));
  else if (fate === "ends up elsewhere") holds(final.includes(record) && final[offset] !== record);
  else holds(fate.startsWith(`the leader b${leader} `) && last[offset] !== record);
  return found.harm;
}

it("names what the table shows, although a retry is acknowledged later at another offset", () => {
  const text = `write b1, fetch b3, kill b1, write b2, restart b1, fetch b1, fetch b1, kill b2,
    fetch b1, alter-isr b3, rebalance`;
  const question = questionWith({ "min.insync.replicas": 2 }, [["detectDivergence", 1]]);
  const steps = text.split(",").map(parseStep);
  expect(check(question, new SmallPartition(question.claim), steps)).toBe("loss");
});

it("does not name the offset of a retry that comes after the table", () => {
  const settings = { "min.insync.replicas": 1, "unclean.leader.election.enable": true };
  const question = questionWith(settings, []);
  const partition = new SmallPartition(question.claim);
  const found = [...searchOf(partition, "none", 2, 8000).run()].filter(({ path }) => path);
  const harms = found.slice(0, 6).map(({ path }) =>
    check(
      question,
      partition,
      path.map(({ step }) => step),
    ),
  );
  expect(harms).toContain("loss");
});

it("is true for generated counterexamples", () => {
  const harms = new Set();
  const changes = fc.array(fc.constantFrom(...ALL_CHANGES), { maxLength: 1 });
  const property = fc.property(
    settingsArbitrary,
    changes,
    fc.constantFrom("none", "none", "power-off", "wipe-disk"),
    fc.boolean(),
    fc.nat(),
    (settings, changed, damage, timesOut, seed) => {
      const usual = questionWith(settings, changed);
      const question = timesOut ? withTimeouts(usual) : usual;
      const partition = new SmallPartition(question.claim);
      const paths = [...searchOf(partition, damage, 2, 8000).run()].flatMap(({ path }) =>
        path ? [path.map(({ step }) => step)] : [],
      );
      fc.pre(paths.length > 0);
      const random = new RandomStreams(String(seed)).stream("paths");
      harms.add(check(question, partition, random.pick(paths)));
    },
  );
  fc.assert(property, { numRuns: sized(6, 60), endOnFailure: true });
  expect(harms).toContain("loss");
}, 3_600_000);
