// Runs the cases in cases.cjs for the service STORE, and prints their results: all that must be the
// same, or only the one among the detected cases whose index is DETECTED.
const { same, detected, run } = require("./cases.cjs")[process.env.STORE];

// The order of a document's fields is not specified after an upsert.
const sorted = (_, value) =>
  value?.constructor?.name === "Object" ? Object.fromEntries(Object.entries(value).sort()) : value;

async function main() {
  const cases = process.env.DETECTED === undefined ? same : [detected[process.env.DETECTED]];
  for (const [number, one] of cases.entries()) {
    console.log(`${JSON.stringify(one)} => ${JSON.stringify(await run(one, number), sorted)}`);
  }
  process.exit(0);
}

main();
