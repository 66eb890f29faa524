/**
 * Runs the command of every bug whose evidence is `real`, and checks that unmodified Kafka shows the bug.
 * Run `npm run bench -- evidence [NAME...]` after a build. It exits with 1 if a bug does not show.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fetchKafka } from "../../../extensions/real-kafka/install/kafka-jars.ts";
import { KNOWN_BUGS } from "../../../src/checks/bugs/catalog.ts";

const wanted = process.argv.slice(2);
const bugs = KNOWN_BUGS.filter(
  ({ name, evidence }) => evidence === "real" && (wanted.length === 0 || wanted.includes(name)),
);

/** A story or scenario may have the bug's name, so the name alone proves nothing. */
function namesAsBug(output: string, name: string): boolean {
  const text = output.replaceAll(/\s+/g, " ");
  return new RegExp(`(Cause|known Kafka bug:?) ${name} |${name} \\(known bug\\)`).test(text);
}

/** Java also exits with 1 if a program does not compile. */
function endsInVerdict(output: string): boolean {
  return /VERDICT: .*$/.test(output.trimEnd());
}

/** The Java programs expect the layout of Kafka's distribution. */
const home = mkdtempSync(join(tmpdir(), "kafka-home-"));
symlinkSync(await fetchKafka("4.4.0", console.log), join(home, "libs"));

let shown = 0;
for (const { name, command = "" } of bugs) {
  const script = `trial() { node bin/trial.js "$@"; }; ${command}`;
  const { stdout, stderr, status } = spawnSync("bash", ["-c", script], {
    encoding: "utf8",
    env: { KAFKA_HOME: home, ...process.env, NO_COLOR: "1" },
  });
  const isShown = command.startsWith("java ")
    ? status === 1 && endsInVerdict(stdout)
    : status === 0 && namesAsBug(stdout, name);
  console.log(`${isShown ? "shown    " : "NOT SHOWN"}  ${name}: ${command}`);
  if (isShown) shown++;
  else console.log(`exit code ${status}\n${stdout || stderr}`);
}
rmSync(home, { recursive: true });
console.log(`${shown} of ${bugs.length} bugs were shown on unmodified Kafka`);
process.exitCode = bugs.length > 0 && shown === bugs.length ? 0 : 1;
