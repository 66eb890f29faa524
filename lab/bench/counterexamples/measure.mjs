// Runs one case on one built release, and prints its figures as JSON.
// Usage: node measure.mjs FOLDER CASE SEED
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { failuresOf } from "./failures.mjs";

const [folder, name, seedText] = process.argv.slice(2);
const seed = Number(seedText);
const load = (path) => import(pathToFileURL(join(folder, path)).href);
const { default: fc } = await load("node_modules/fast-check/lib/fast-check.js");
const library = await load("dist/fast-check.js");
const { assertChecksHeld, faultPlans, settings, trialProperty } = library;

/** The CPU seconds of all threads since the process started. */
function cpu() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** The property in the README of 1.0.0. */
function readme(numRuns) {
  let events = 0;
  const parts = {
    settings: settings({ acks: "all", "min.insync.replicas": 2 }),
    faults: faultPlans({ dense: true }),
  };
  const property = trialProperty(parts, (result) => {
    events += result.events;
    assertChecksHeld(result, "OffsetImmutability", "OrderPerKey", "NoAcknowledgedWriteLost");
  });
  fc.assert(property, { seed: 1, numRuns });
  return { cpu: cpu(), events };
}

/** The same twenty runs again, once V8 has optimized them. */
function warm() {
  for (let i = 0; i < 2; i++) readme(20);
  const before = cpu();
  const after = readme(20);
  return { ...after, cpu: after.cpu - before };
}

function refute() {
  const property = trialProperty(...failuresOf(library)[name]);
  const run = property.run.bind(property);
  let found;
  property.run = (...values) => {
    const failure = run(...values);
    if (failure !== null && !fc.PreconditionFailure.isFailure(failure)) found ??= cpu();
    return failure;
  };
  const { counterexample, numRuns, errorInstance } = fc.check(property, { seed, numRuns: 100 });
  if (counterexample === null) throw new Error(`${name}: no counterexample in ${numRuns} runs`);
  const faults = counterexample[0].faults.length;
  return { cpu: cpu(), found, runs: numRuns, faults, error: errorInstance.message };
}

const MEASUREMENTS = { "fill-cache": () => readme(8), readme: () => readme(20), warm };
console.log(JSON.stringify((MEASUREMENTS[name] ?? refute)()));
