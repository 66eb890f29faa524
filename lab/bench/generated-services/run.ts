/**
 * Does the crash table pass every correct service, and no broken one?
 *
 *     npm run bench -- generated-services [SEED] [COUNT]
 *
 * The services come from lab/services/generated, and half of them are broken. They run in this process, on
 * the in-process Node and the embedded Redis and Postgres. An inconclusive result counts as wrong, unless the
 * service has a defect that `isUndecidable` describes. No scenario has a declaration, except for one
 * that counts all of its attempts. Such a line says "declared".
 */
import "../../../bin/v8-flags.js";
import { defectsOf, generate } from "../../services/generated/choices.ts";
import { declarationOf, rightStatuses, verdictOf } from "../../services/generated/verdict.ts";

const [seed = "1", count = "60"] = process.argv.slice(2);
const wrong = { passed: 0, violated: 0, inconclusive: 0 };
let undecided = 0;
for (const [i, choices] of generate(seed, Number(count)).entries()) {
  const [defect] = defectsOf(choices);
  const { status, trials, reason } = verdictOf(choices);
  const isRight = rightStatuses(choices).includes(status);
  if (!isRight) wrong[status]++;
  else if (status === "inconclusive") undecided++;
  const declared = declarationOf(choices).ignore === undefined ? "" : ", declared";
  const service = `${i + 1} ${Object.values(choices).join(" ")} (${defect ?? "correct"}${declared})`;
  console.log(
    `${isRight ? "right" : "WRONG"}  ${service}: ${status} after ${trials} trials ${reason}`,
  );
}
const { user, system } = process.cpuUsage();
console.log(
  `${count} services: ${wrong.passed} wrong passes, ${wrong.violated} false alarms, ${wrong.inconclusive} wrongly inconclusive, ` +
    `${undecided} broken and undecidable; ${Math.round((user + system) / 1e6)} CPU seconds`,
);
process.exitCode = Object.values(wrong).some((number) => number > 0) ? 1 : 0;
