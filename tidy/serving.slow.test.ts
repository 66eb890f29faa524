/**
 * Runs the documented commands for a served cluster, changing only the ports: `trial serve`, faults
 * from the shell, Kafka's command-line tools, and curl.
 */
import { execFile, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";

const ROOT = resolve(import.meta.dirname, "..");
const folder = mkdtempSync(join(tmpdir(), "serving-"));
const BIN = join(ROOT, "bin/trial.js");
writeFileSync(join(folder, "lines.txt"), "one\ntwo\n");
const running = new Set<ReturnType<typeof serve>["child"]>();

afterAll(() => {
  for (const child of running) child.kill("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
});

/** Starts a command that runs until Ctrl-C. `reported` waits for a pattern in its output. */
function serve(words: readonly string[]) {
  const args = [BIN, ...words];
  const child = spawn(process.execPath, args, {
    cwd: folder,
    stdio: ["ignore", "pipe", "inherit"],
  });
  running.add(child);
  let said = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    said += text;
  });
  const ended = new Promise<number | null>((done) => child.once("close", done));
  const reported = async (pattern: RegExp) => {
    await expect.poll(() => pattern.test(said), { timeout: 60_000 }).toBe(true);
    return pattern.exec(said)?.[1] ?? "";
  };
  const end = (signal: NodeJS.Signals) => {
    child.kill(signal);
    return ended;
  };
  return { child, reported, end };
}

/** The lines of a document's code blocks, with continuation lines joined. */
function lines(file: string, begin: string): string[] {
  const text = readFileSync(join(ROOT, "docs/reference", file), "utf8");
  return [...text.matchAll(/```text\n([\s\S]*?)```/g)]
    .flatMap(([, block = ""]) => block.replaceAll("\\\n", " ").split("\n"))
    .filter((line) => line.startsWith(begin));
}

async function shell(line: string): Promise<string> {
  const npx = `npx() { shift 3; "${process.execPath}" "${BIN}" "$@"; }`;
  const options = { cwd: folder, encoding: "utf8" } as const;
  return (await promisify(execFile)("bash", ["-c", `${npx}\n${line}`], options)).stdout;
}

test("a served cluster handles faults, command-line tools and HTTP requests, and ends with a verdict", async () => {
  const [calm = "", withScenario = ""] = lines("your-clients.md", "npx --no -- trial serve");
  expect(withScenario).toMatch(/^npx --no -- trial serve leader-crash --seed 7 /);
  expect(calm).toMatch(/^npx --no -- trial serve {3}/);
  const cluster = serve(["serve", "--port", "0", "--control-port", "0", "--seed", "1"]);
  const control = await cluster.reported(/control +(\S+)/);
  const servers = await cluster.reported(/bootstrap +(\S+)/);
  const first = servers.split(",")[0] as string;

  const faults = lines("your-clients.md", "npx --no -- trial fault");
  expect(faults.length).toBeGreaterThan(0);
  const commands = lines("your-clients.md", "npx --no -- trial kafka");
  expect(commands.length).toBeGreaterThan(2);
  for (const line of commands) await shell(line.replace("localhost:9092", first));
  for (const line of faults) expect(await shell(`${line} --control ${control}`)).toMatch(/kill/);

  const rest = serve(["rest", "--bootstrap-server", servers, "--port", "0"]);
  const address = await rest.reported(/^http:\/\/(\S+)/);
  const requests = lines("your-clients.md", "curl");
  expect(requests.length).toBeGreaterThan(2);
  for (const line of requests) {
    const said = await shell(line.replace("curl ", "curl -sS ").replace("localhost:8082", address));
    expect(JSON.parse(said), line).not.toHaveProperty("error_code");
  }
  expect(await rest.end("SIGTERM")).toBe(0);
  expect(await cluster.end("SIGINT")).toBe(0);
  await cluster.reported(/^PASSED/m);
  await cluster.reported(/Replay +npx --no -- trial replay \S+/);
});
