/**
 * Tests the relations between audits on generated systems. Run `npm run bench -- audit --systems 20`. It
 * exits with 1 if a relation does not hold.
 *
 * Every system is compared with a calculation from its replicas, racks and quorum. The systems then take
 * turns at the three other relations. `--seed` selects other systems.
 */
import { parseArgs } from "node:util";
import fc from "fast-check";
import {
  type PlainSystem,
  plainSystems,
  renamings,
} from "../../../extensions/audit/testing/generated.ts";
import { Relations } from "../../../extensions/audit/testing/relations.ts";

const { values } = parseArgs({
  options: {
    systems: { type: "string", default: "20" },
    seed: { type: "string", default: "1" },
  },
});
const seed = Number(values.seed);
const relations = new Relations(
  [
    "broker-crash",
    "lost-disk",
    "lost-zone",
    "network-partition",
    "lost-quorum",
    "double-failure",
    "rolling-restart",
  ],
  [{ key: "rate", value: "4" }],
);
const renamed = (plain: PlainSystem) =>
  fc.sample(renamings(plain), { numRuns: 1, seed })[0] as PlainSystem;
const IN_TURN = [
  (plain: PlainSystem) => relations.ignoresNames(plain, renamed(plain)),
  (plain: PlainSystem) => relations.neverHidesLoss(plain),
  (plain: PlainSystem) => relations.namesItsPrice(plain),
];

const systems = fc.sample(plainSystems(2), { numRuns: Number(values.systems), seed });
let failures = 0;
for (const [i, plain] of systems.entries()) {
  const problems = [
    ...(await relations.agreesWithCalculation(plain)),
    ...((await IN_TURN[i % IN_TURN.length]?.(plain)) ?? []),
  ];
  if (problems.length === 0) continue;
  failures++;
  console.log(`system ${i + 1}: ${JSON.stringify(plain)}\n  ${problems.join("\n  ")}`);
}
const seconds = Math.round(process.cpuUsage().user / 1e6);
console.log(
  `${failures} of ${systems.length} systems break a relation (${relations.trials} trials, ${seconds} CPU seconds)`,
);
process.exitCode = failures === 0 ? 0 : 1;
