/**
 * A seeded sample of the services of `npm run bench -- generated-services`. A broken service gets crashes
 * until one shows its defect. A correct one gets a sample of them, and all of them in the soak.
 */
import { expect, test } from "vitest";
import { sized, subset, withFresh } from "../../../src/util/testing/samples.ts";
import { generate } from "./choices.ts";
import { rightStatuses, verdictOf } from "./verdict.ts";

const PLAIN = {
  state: "counter",
  write: "script",
  marker: "atomic",
  errors: "retry",
  instances: 1,
  output: "record",
  header: "none",
  bookkeeping: false,
  source: "one",
  trace: "none",
};
const RARE = [
  { output: "stale-status", state: "per-minute", write: "read-then-write", errors: "crash" },
  { output: "lost-receipt" },
  { output: "new-transfer" },
  { output: "new-transfer", state: "per-minute" },
  { errors: "ignore-for-refunds" },
  { header: "default-rate" },
  { header: "default-rate", output: "call" },
  { header: "rate", trace: "header", errors: "crash" },
  { source: "random", marker: "after" },
  { state: "per-minute", header: "rate" },
  { state: "per-minute", marker: "after" },
  { state: "per-period", marker: "none", write: "read-then-write" },
  { output: "new-transfer-by-word" },
  { trace: "latency", output: "status", errors: "crash" },
  { trace: "cache" },
  { trace: "cache", output: "stale-status", state: "latest", marker: "after" },
  { trace: "rounded-latency" },
  {
    trace: "rounded-latency",
    write: "watched",
    errors: "crash",
    output: "status",
    bookkeeping: true,
  },
  { trace: "quotes" },
  { trace: "account-quote", state: "latest", marker: "after", bookkeeping: true },
  { trace: "repeat-fee" },
  { trace: "attempt" },
  { trace: "busy-time", instances: 2 },
  { trace: "summed-latency" },
].map((choices) => ({ ...PLAIN, ...choices }));
const LEDGER = {
  source: "random",
  store: "read-subtotal",
  read: "table",
  marker: "none",
  output: "record",
  time: "epoch",
  stamp: "none",
  tag: "none",
};
const RARE_LEDGERS = [
  { read: "view" },
  { read: "copy", source: "sequence", store: "read-total" },
  { store: "read-price", read: "json", source: "clock", time: "duration" },
  { marker: "atomic", output: "decision-record", time: "latency" },
  { marker: "zero", store: "total", time: "underscored", tag: "numeric-id" },
  { marker: "zero", store: "subtotal", stamp: "always", tag: "stored-id" },
  { store: "periods" },
  { marker: "atomic", tag: "stored-duration" },
  { marker: "atomic", tag: "summed-duration" },
  { marker: "atomic", output: "field-record" },
  { marker: "atomic", output: "topic-record" },
  { marker: "atomic", output: "anonymous-record" },
].map((choices) => ({ ...LEDGER, ...choices }));

const SERVICES = [
  ...withFresh(generate("1", 2), (seed) => generate(`${seed}`, 10)),
  ...subset([...RARE, ...RARE_LEDGERS], (_, index) => index % 2 === 0),
];
const STRIDE = sized(36, 1);

/** This crash repeats all of an input's work, so it shows most defects and most false alarms. */
const repeatsAll = ({ step, kind }) => step.kind === "commit" && kind === "before";

test.each(SERVICES)("the verdict follows from %j", { timeout: 300_000 }, (choices) => {
  const right = rightStatuses(choices);
  const isSampled = (index) =>
    !right.includes("passed") || (index + SERVICES.indexOf(choices)) % STRIDE === 0;
  const select = (crashes) => [
    ...crashes.filter(repeatsAll),
    ...crashes.filter((crash, index) => !repeatsAll(crash) && isSampled(index)),
  ];
  const { status, reason } = verdictOf(choices, {
    select,
    stopsAtDoubt: right.includes("inconclusive"),
  });
  expect(right, reason).toContain(status);
});
