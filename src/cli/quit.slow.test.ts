import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

test.runIf(process.platform === "linux").each([
  ["quits", "quit()", 130],
  ["ends", "await closeRunner({ close: () => worker.terminate() }); releaseWorkers()", 0],
])("%s although a worker waits for a process that never responds", (_name, ending, code) => {
  const worker = `require("node:child_process").spawnSync("sh", ["-c", "exec sleep 100"])`;
  const script = `
    import { spawnSync } from "node:child_process";
    import { Worker } from "node:worker_threads";
    import { closeRunner, quit, releaseWorkers } from ${JSON.stringify(new URL("./quit.ts", import.meta.url).href)};
    const worker = new Worker(${JSON.stringify(worker)}, { eval: true, execArgv: [] });
    const waits = () => spawnSync("sh", ["-c", "grep -qs '(sleep) . '$PPID' ' /proc/[0-9]*/stat"]).status === 0;
    while (!waits()) await new Promise((resume) => setTimeout(resume, 100));
    ${ending};`;
  const args = ["--import", "tsx", "--input-type=module", "--eval", script];
  const { status } = spawnSync(process.execPath, args, {
    timeout: 60_000,
    killSignal: "SIGKILL",
  });
  expect(status).toBe(code);
});
