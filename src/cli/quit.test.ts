import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

test.runIf(process.platform === "linux")(
  "quits although a worker waits for a process that never responds",
  () => {
    const worker = `require("node:child_process").spawnSync("sh", ["-c", "exec sleep 100"])`;
    const script = `
    import { spawnSync } from "node:child_process";
    import { Worker } from "node:worker_threads";
    import { quit } from ${JSON.stringify(new URL("./quit.ts", import.meta.url).href)};
    new Worker(${JSON.stringify(worker)}, { eval: true, execArgv: [] });
    const waits = () => spawnSync("sh", ["-c", "grep -qs '(sleep) . '$PPID' ' /proc/[0-9]*/stat"]).status === 0;
    setInterval(() => waits() && quit(), 100);`;
    const args = ["--import", "tsx", "--input-type=module", "--eval", script];
    const { status } = spawnSync(process.execPath, args, {
      timeout: 60_000,
      killSignal: "SIGKILL",
    });
    expect(status).toBe(130);
  },
);
