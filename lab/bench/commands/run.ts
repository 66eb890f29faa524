/**
 * Times each command in this checkout and in another. Build both first.
 *
 * `npm run bench -- commands OTHER_FOLDER [COMMAND...] [--inputs tuned|untuned] [--size small|medium] [--verbose]`
 *
 * For each size, a set of inputs has a scenario that loses records, a broker's settings for the audit, and the
 * options of a property. Nothing was optimized for the set `untuned`, whose author had not read the code.
 *
 * Each command gets a new process and a new folder on each side, and its time is the CPU time of all its
 * threads and subprocesses. Both sides run at the same time, so that they meet the same load on the machine.
 * An unmeasured run first fills each side's code cache. The last column has the first word of both answers,
 * because a faster answer counts only if it is as good. `--verbose` prints them whole.
 */
import { spawn } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { parseArgs } from "node:util";

const RUN = "run SIZE.yaml --seed 1";
const UNHURRIED = "--budget 1h";

/** The arguments of `trial`. A command whose input is `failure.json` gets it from an unmeasured run. */
const COMMANDS: { readonly [name: string]: string } = {
  run: RUN,
  report: `${RUN} --report report.html`,
  campaign: "campaign SIZE.yaml --seeds 1..6",
  replay: "replay failure.json",
  shrink: `shrink failure.json ${UNHURRIED}`,
  why: `explain SIZE.yaml --seed 1 --why --workers 1 ${UNHURRIED}`,
  explore: "explore SIZE.yaml --faults 1 --set acks=all --fail-on loss",
  audit: "audit SIZE.properties --kafka 3.9",
};
const NAMES = [...Object.keys(COMMANDS), "property"];

const PROPERTY = `
import { assertChecksHeld, assertProperty, clusters, settings, trialProperty } from "kafka-trial/fast-check";
import { test } from "vitest";
import input from "./SIZE.property.json";

test("no write is lost", () => {
  const parts = { cluster: clusters(input.cluster), settings: settings({ acks: "all", "min.insync.replicas": 2 }) };
  const predicate = (result) => assertChecksHeld(result, "NoAcknowledgedWriteLost");
  const property = trialProperty(parts, predicate, { allowKnownBugs: true });
  assertProperty(property, { seed: 1, numRuns: input.numRuns });
}, 3_600_000);
`;

interface Timed {
  readonly seconds: number;
  readonly output: string;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    inputs: { type: "string", default: "untuned" },
    size: { type: "string" },
    verbose: { type: "boolean" },
  },
});
const [other, ...chosen] = positionals;
if (other === undefined || chosen.some((name) => !NAMES.includes(name)))
  throw new RangeError(`expected the folder of another checkout, and any of ${NAMES.join(", ")}`);

const scratch = mkdtempSync(join(tmpdir(), "commands-"));
process.on("exit", () => rmSync(scratch, { recursive: true }));

/** The last line of the shell's `times` has the user and system time of its children. */
async function timed(cwd: string, args: readonly string[]): Promise<Timed> {
  const child = spawn("sh", ["-c", '"$@"; times', "sh", process.execPath, ...args], {
    cwd,
    env: { ...process.env, XDG_CACHE_HOME: scratch, NO_COLOR: "1" },
    stdio: ["ignore", "pipe", values.verbose ? "inherit" : "ignore"],
  });
  const lines = (await text(child.stdout)).trimEnd().split("\n");
  const times = (lines.at(-1) as string).matchAll(/(\d+)m([\d.]+)s/g);
  return {
    seconds: [...times].reduce(
      (sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest),
      0,
    ),
    output: lines.slice(0, -2).join("\n"),
  };
}

function answerOf({ output }: Timed): string {
  return /^[A-Z]{3,}\b/m.exec(output)?.[0] ?? "none";
}

async function measure(checkout: string, name: string, size: string): Promise<Timed> {
  const cwd = mkdtempSync(join(scratch, `${name}-`));
  cpSync(join("lab/bench/commands", values.inputs), cwd, { recursive: true });
  const trial = (line: string): Promise<Timed> =>
    timed(cwd, [resolve(checkout, "bin/trial.js"), ...line.replaceAll("SIZE", size).split(" ")]);
  const line = COMMANDS[name];
  if (line !== undefined) {
    await trial(
      line.includes("failure.json") ? `${RUN} --out failure.json` : "run healthy --seed 1",
    );
    return trial(line);
  }
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(resolve(checkout), join(cwd, "node_modules/kafka-trial"));
  symlinkSync(resolve(checkout, "node_modules/vitest"), join(cwd, "node_modules/vitest"));
  writeFileSync(join(cwd, "claim.test.js"), PROPERTY.replace("SIZE", size));
  // As in a project that has installed the package, Vitest leaves its files as they are.
  const config = { test: { server: { deps: { external: [resolve(checkout)] } } } };
  writeFileSync(join(cwd, "vitest.config.mjs"), `export default ${JSON.stringify(config)};`);
  return timed(cwd, ["node_modules/vitest/vitest.mjs", "run"]);
}

console.log("command   input    theirs      ours  ratio  answers");
for (const name of chosen.length > 0 ? chosen : NAMES) {
  for (const size of values.size === undefined ? ["small", "medium"] : [values.size]) {
    const [theirs, ours] = await Promise.all([
      measure(other, name, size),
      measure(".", name, size),
    ]);
    if (values.verbose) console.log(`${theirs.output}\n\n${ours.output}\n`);
    const times = [theirs, ours].map(({ seconds }) => `${seconds.toFixed(1).padStart(7)} s`);
    const ratio = (ours.seconds / theirs.seconds).toFixed(2);
    console.log(
      `${name.padEnd(9)} ${size.padEnd(6)}${times.join(" ")}   ${ratio}  ${answerOf(theirs)}, ${answerOf(ours)}`,
    );
  }
}
