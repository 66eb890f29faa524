/**
 * Does the crash table pass every correct service, and no broken one?
 *
 *     npm run bench -- generated-services [SEED] [COUNT]
 *
 * The services come from lab/services/generated, and half of them are broken. They run in this process, on
 * the in-process Node and the embedded Redis. An inconclusive result counts as wrong.
 */
import "../../../bin/v8-flags.js";
import { defectsOf, generate } from "../../services/generated/choices.ts";
import { verdictOf } from "../../services/generated/verdict.ts";

const [seed = "1", count = "60"] = process.argv.slice(2);
const wrong = { passed: 0, violated: 0, inconclusive: 0 };
for (const [i, choices] of generate(seed, Number(count)).entries()) {
  const [defect] = defectsOf(choices);
  const { status, trials, reason } = verdictOf(choices);
  const isRight = status === (defect === undefined ? "passed" : "violated");
  if (!isRight) wrong[status]++;
  const service = `${i + 1} ${Object.values(choices).join(" ")} (${defect ?? "correct"})`;
  console.log(
    `${isRight ? "right" : "WRONG"}  ${service}: ${status} after ${trials} trials ${reason}`,
  );
}
console.log(
  `${count} services: ${wrong.passed} wrong passes, ${wrong.violated} false alarms, ${wrong.inconclusive} inconclusive`,
);
process.exitCode = Object.values(wrong).some((number) => number > 0) ? 1 : 0;
