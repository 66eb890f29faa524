/**
 * Runs modules of CPython's own test suite on the kernel, and lists the tests that fail. VERBOSE shows all
 * of their output.
 */
import { realpathSync } from "node:fs";
import { Bench } from "../../../extensions/runtime/native/testing/run-program.ts";
import { temporaryFolder } from "../../../extensions/runtime/temporary-folder.ts";
import { VENV } from "./environments.ts";

const MODULES = [
  ...["thread", "threading", "queue", "socket", "select", "selectors", "poll", "epoll"],
  ...["subprocess", "wait4", "fork1", "signal", "asyncio"],
].map((name) => `test_${name}`);

/** Each of these would end the run of its module. They start a child that spins until it is killed. */
const UNSUPPORTED = ["test_call_timeout", "test.test_subprocess.RunFuncTestCase.test_timeout"];

export function runCpythonTests(names: readonly string[]): void {
  for (const name of names.length > 0 ? names : MODULES) {
    const { path, remove } = temporaryFolder("cpython");
    const bench = new Bench(realpathSync(path));
    const ignored = UNSUPPORTED.flatMap((pattern) => ["-i", pattern]);
    const run = bench.start([`${VENV}/bin/python`, "-um", "test", "-v", ...ignored, name]);
    const { lines, outcome } = bench.finish(run, 20_000);
    bench.world.close();
    remove();
    const total = lines.findLast((line) => line.startsWith("Total tests"));
    console.log(`${name}: ${total ?? `ended at "${lines.at(-1)}": ${outcome ?? "it hangs"}`}`);
    const failures = lines.filter((line) => /^(FAIL|ERROR): /.test(line));
    for (const line of process.env["VERBOSE"] ? lines : failures) console.log(`  ${line}`);
  }
}
