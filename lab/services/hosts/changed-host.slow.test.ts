/**
 * Records failures with every runtime, and replays them on a host on which everything else has changed. The
 * programs print what they see, which a fingerprint leaves out, so the logs are compared too.
 *
 * FAILURES=10 records ten for each runtime. It also starts real Kafka and the Java driver from warm images,
 * which take minutes to build in the other cache.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { cacheFolder } from "../../../extensions/runtime/cache-folder.ts";
import { temporaryFolder } from "../../../extensions/runtime/temporary-folder.ts";
import { isMissing } from "../../../extensions/services/databases/testing/scenarios.ts";
import { soakOnly } from "../../../src/util/testing/samples.ts";

const FAILURES = Number(process.env["FAILURES"] ?? 1);
const isFull = FAILURES > 1;
const ROOT = resolve(import.meta.dirname, "../../..");
const temporary = temporaryFolder("hosts");
afterAll(temporary.remove);

interface Runtime {
  readonly name: string;
  readonly scenario: object;
  readonly tools?: readonly string[];
  /** A shell command that runs in the project. */
  readonly build?: string;
  readonly options?: readonly string[];
  /** What the other cache starts with, to spare the downloads. */
  readonly copied?: readonly string[];
  /** Text in the log that shows that the program ran. */
  readonly prints?: string;
  /** One of the dependencies that the file must record. */
  readonly records: RegExp;
}

const app = (fields: object): object => ({ apps: [{ name: "probe", ready: "0s", ...fields }] });
const driver = (library: string, tool: string, more: object = {}): Runtime => ({
  name: `the ${library} driver`,
  scenario: { clients: { library, ...more } },
  tools: [tool],
  copied: [`clients-${library}`],
  records: /the client driver/,
});

const NODE: Runtime = {
  name: "Node",
  scenario: app({ module: "probe.cjs" }),
  prints: "in a stream",
  records: /the file fails\.cjs/,
};
const REAL_DATABASES = {
  name: "real databases",
  scenario: {
    ...app({ module: "databases.cjs" }),
    services: ["postgres", "redis"].map((kind) => ({ [kind]: "latest", engine: "real" })),
  },
  prints: "answered",
  records: /the package pg/,
};
const RUNTIMES: readonly Runtime[] = [
  NODE,
  {
    name: "Java",
    scenario: {
      apps: [
        { name: "jar", module: "probe.jar", ready: "0s" },
        { name: "classes", module: "probe.args", ready: "0s" },
      ],
    },
    tools: ["javac"],
    build:
      "javac -d ../classes Probe.java && jar cfe probe.jar Probe -C ../classes . && echo -cp ../classes Probe >probe.args && cc -shared -xc /dev/null -o ../classes/empty.so",
    prints: "java.lang.Object@",
    records: /the library probe\.jar/,
  },
  {
    name: "Python",
    scenario: app({ command: ["python3", "probe.py"] }),
    tools: ["python3"],
    build: "python3 -m venv --without-pip ../venv && echo above the project >../shared.txt",
    prints: "above the project",
    records: /bin\/python/,
  },
  {
    name: "Go",
    scenario: app({ command: ["./probe"] }),
    tools: ["go"],
    build: "go build -o probe probe.go",
    prints: "+0000 UTC",
    records: /^probe$/,
  },
  driver("librdkafka", "python3"),
  // The gate has their runtimes as applications.
  ...soakOnly(driver("franz-go", "go"), driver("java", "mvn", { cold: !isFull })),
  REAL_DATABASES,
  // Its two cold starts cost as much as the other runtimes together.
  ...soakOnly({
    name: "real Kafka",
    scenario: {},
    tools: ["mvn"],
    options: isFull ? ["--real", "--kafka", "4.4"] : ["--real", "--kafka", "4.4", "--cold"],
    copied: ["kafka-4.4.0/jars"],
    records: /the JDK/,
  }),
];

const SCENARIO = {
  name: "probe",
  description: "The smallest trial that fails.",
  kafka: "4.4",
  timeouts: "fast",
  duration: "2s",
  cluster: { brokers: 1, controllers: 1 },
  topics: [{ name: "orders", partitions: 1, replicationFactor: 1 }],
  producers: [{ rate: 4 }],
  checks: ["fails.cjs"],
};

const succeeds = (line: string): boolean => spawnSync("sh", ["-c", line]).status === 0;
/** A user namespace changes the user without any privilege, and keeps the test's own files readable. */
const AS_OTHER_USER = "unshare --user --map-user=4321 --map-group=4321";
const canChangeUser = succeeds(`${AS_OTHER_USER} true`);
const OTHER = join(temporary.path, "a user with a much longer name");

function copy(from: string, to: string, flags: string): void {
  mkdirSync(dirname(to), { recursive: true });
  execFileSync("sh", ["-c", `umask 002; cp ${flags} -T "$0" "$1"`, from, to]);
}

/** Returns the project's folder on this host and on the other one. */
function projectsOf({ name, scenario, build = "true" }: Runtime): [here: string, there: string] {
  const [here, there] = [join(temporary.path, name), join(OTHER, "work/clones", name)];
  const project = join(here, "service");
  cpSync(join(import.meta.dirname, "project"), project, { recursive: true });
  symlinkSync(join(ROOT, "node_modules"), join(here, "node_modules"));
  writeFileSync(join(project, "probe.yaml"), JSON.stringify({ ...SCENARIO, ...scenario }));
  execFileSync("sh", ["-c", build], { cwd: project });
  copy(here, there, "-R");
  mkdirSync(join(there, "service/store"));
  execFileSync("chmod", ["-R", "g+w", there]);
  return [project, join(there, "service")];
}

function run(cwd: string, [command = "", ...words]: readonly string[], more: object = {}): string {
  const env: NodeJS.ProcessEnv = { ...process.env, ...more };
  env["PATH"] = `${resolve(cwd, "../venv/bin")}:${env["PATH"]}`;
  const { stdout, stderr, status } = spawnSync(command, words, {
    cwd,
    env,
    encoding: "utf8",
    maxBuffer: 1e8,
  });
  expect(status, stdout.slice(-3000) + stderr).toBe(1);
  return stdout + stderr;
}

const trialHere = (cwd: string, ...words: string[]): string =>
  run(cwd, [process.execPath, join(ROOT, "bin/trial.js"), ...words]);

let hasPackage = false;

function trialThere(cwd: string, ...words: string[]): string {
  const installed = join(OTHER, "tools/kafka-trial");
  if (!hasPackage) {
    for (const name of ["bin", "dist", "scenarios", "package.json"])
      copy(join(ROOT, name), join(installed, name), "-R");
    symlinkSync(join(ROOT, "node_modules"), join(installed, "node_modules"));
    mkdirSync(join(OTHER, "tmp"));
    hasPackage = true;
  }
  const core = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))?.[1];
  const line = `umask 077; exec taskset -c ${core} ${canChangeUser ? AS_OTHER_USER : ""} "$@"`;
  return run(
    cwd,
    ["sh", "-c", line, "sh", process.execPath, join(installed, "bin/trial.js"), ...words],
    {
      HOME: OTHER,
      USER: "christopher",
      LOGNAME: "christopher",
      PATH: `${OTHER}/bin:${process.env["PATH"]}`,
      XDG_CACHE_HOME: join(OTHER, "cache"),
      TMPDIR: join(OTHER, "tmp"),
      TZ: "Asia/Kathmandu",
      LANG: "sv_SE.UTF-8",
      LC_ALL: "sv_SE.UTF-8",
    },
  );
}

const FILE = join(temporary.path, "failure.json");
const record = (project: string, seed: number, options: readonly string[] = []): string =>
  trialHere(project, "run", "probe.yaml", "--seed", `${seed}`, "--out", FILE, "--log", ...options);

const logIn = (output: string): string[] => output.match(/^ +\d+\.\d{6} .*/gm) ?? [];

for (const runtime of RUNTIMES) {
  const { name, tools = [], copied = [], prints = "b1" } = runtime;
  const canRun =
    ["taskset", "cc", ...tools].every((tool) => succeeds(`command -v ${tool}`)) &&
    !(runtime === REAL_DATABASES && (isMissing("postgres") || isMissing("redis")));
  test.runIf(canRun)(
    `failures with ${name} keep their fingerprints`,
    { timeout: 1_200_000 },
    () => {
      if (!canChangeUser)
        console.warn("Without user namespaces, only the user's name and home change.");
      const [here, there] = projectsOf(runtime);
      for (let seed = 1; seed <= FAILURES; seed++) {
        const recorded = logIn(record(here, seed, runtime.options));
        expect(recorded.join("\n")).toContain(prints);
        const { dependencies } = JSON.parse(readFileSync(FILE, "utf8"));
        expect(Object.keys(dependencies)).toContainEqual(expect.stringMatching(runtime.records));
        for (const entry of seed === 1 ? copied : [])
          copy(join(cacheFolder(), entry), join(OTHER, "cache/kafka-trial", entry), "-a");
        const replayed = trialThere(there, "replay", FILE, "--log", "--run-code");
        expect(logIn(replayed), `seed ${seed}`).toEqual(recorded);
        expect(replayed, `seed ${seed}`).toContain("identical to the recording");
        expect(replayed).not.toContain("since the recording");
      }
    },
  );
}

test.runIf(succeeds("command -v taskset"))(
  "a file that names no view sees the real host, and a replay names what differs",
  () => {
    const [here, there] = projectsOf({ ...NODE, name: "earlier" });
    record(here, 1, ["--set", "hostView=real"]);
    const file = JSON.parse(readFileSync(FILE, "utf8"));
    delete file.scenario.hostView;
    file.dependencies["the Node.js version"] = "18.0.0";
    writeFileSync(FILE, JSON.stringify(file));
    const replayed = trialThere(there, "replay", FILE, "--log", "--run-code").replace(/\s+/g, " ");
    expect(replayed).toContain("GMT+0545");
    expect(replayed).toContain(there);
    expect(replayed).toContain(`the Node.js version (was 18.0.0, now ${process.versions.node})`);
  },
);
