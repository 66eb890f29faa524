/** `--container` against a script that stands in for Docker or Podman, and the refusals that lead to it. */
import {
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { programOf } from "../../services/native/command.ts";
import { mountOption, mountsFor } from "./mounts.ts";

const folder = new TestFolder();
const at = (name: string) => join(realpathSync(folder.path), name);
const user = `--user=${process.getuid?.()}:${process.getgid?.()}`;

function engine(name: string, { info = "echo {}", build = "true", run = "true" } = {}): void {
  const script = `#!/bin/sh
    PATH=/usr/bin:/bin
    cd '${at("bin")}'
    printf '%s\\n' "$@" >${name}-$1
    case $1 in
      info) ${info} ;;
      image) test -e built ;;
      build) ls "$5" >context && ${build} && touch built ;;
      run) ${run} ;;
    esac`;
  writeFileSync(at(`bin/${name}`), script, { mode: 0o755 });
}

const wordsOf = (call: string) =>
  readFileSync(at(`bin/${call}`), "utf8")
    .trimEnd()
    .split("\n");

beforeEach(() => {
  rmSync(at("bin"), { recursive: true, force: true });
  mkdirSync(at("bin"));
  writeFileSync(at("bin/sh"), '#!/bin/sh\nexec /bin/sh "$@"', { mode: 0o755 });
  vi.stubEnv("PATH", at("bin"));
  vi.stubEnv("XDG_CACHE_HOME", at("cache"));
  vi.stubEnv("KAFKA_TRIAL_ENGINE", "");
  vi.stubEnv("KAFKA_TRIAL_IMAGE", "prebuilt");
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => folder.remove());

describe("--container", () => {
  it("builds the image once, and passes on the arguments and the exit code", async () => {
    vi.stubEnv("KAFKA_TRIAL_IMAGE", "");
    engine("docker", { run: "exit 1" });
    const first = await folder.trial("run", "a b.yaml", "--container");
    expect(first).toMatchObject({ code: 1, err: expect.stringContaining("building the image") });
    expect(wordsOf("context")).toEqual(expect.arrayContaining(["Containerfile", "bin"]));
    expect(wordsOf("context")).not.toContain("node_modules");
    const image = wordsOf("docker-build")[2]?.replace("--tag=", "");
    const words = wordsOf("docker-run");
    expect(words.slice(-4)).toEqual([image, "trial", "run", "a b.yaml"]);
    expect(words).toEqual(
      expect.arrayContaining([
        user,
        `--workdir=${folder.path}`,
        `--mount=type=bind,source=${at("")},target=${folder.path}`,
        `--mount=type=bind,source=${at("cache/kafka-trial/container")},target=/cache`,
      ]),
    );
    expect(words.join(" ")).not.toMatch(/privileged|seccomp|cap-add|--tty/);
    expect(await folder.trial("--container", "list")).toMatchObject({ code: 1, err: "" });
  });

  it("runs nothing if the build fails", async () => {
    vi.stubEnv("KAFKA_TRIAL_IMAGE", "");
    engine("docker", { build: "false" });
    const { code, err } = await folder.trial("--container", "list");
    expect([code, existsSync(at("bin/docker-run"))]).toEqual([64, false]);
    expect(err).toContain("docker could not build the image");
  });

  it("passes on Ctrl-C, and waits for the command's own exit code", async () => {
    engine("docker", { run: "trap 'exit 2' INT; touch ready; while :; do sleep 0.05; done" });
    const running = folder.trial("--container", "campaign");
    await expect.poll(() => existsSync(at("bin/ready")), { timeout: 60_000 }).toBe(true);
    folder.interrupt();
    expect((await running).code).toBe(2);
  });

  it.each([
    ["docker", '{"SecurityOptions":["name=rootless"]}', ["--user=0:0"]],
    ["podman", '{"host":{"security":{"rootless":true}}}', ["--userns=keep-id", user]],
    ["podman", '{"host":{"security":{"rootless":false}}}', [user]],
  ])("keeps the user's ownership with %s and %s", async (name, info, options) => {
    engine(name, { info: `echo '${info}'` });
    await folder.trial("--container", "exec", "npm", "ci");
    expect(wordsOf(`${name}-run`).filter((one) => one.startsWith("--user"))).toEqual(options);
    expect(wordsOf(`${name}-run`).slice(-3)).toEqual(["prebuilt", "npm", "ci"]);
  });

  it("says if no engine is installed or running, and uses one that is", async () => {
    expect((await folder.trial("--container", "list")).err).toContain("needs Docker or Podman");
    engine("docker", { info: "echo the daemon is down >&2; exit 1" });
    expect((await folder.trial("--container", "list")).err).toContain("failed: the daemon is down");
    engine("podman");
    expect((await folder.trial("--container", "list")).code).toBe(0);
  });

  it.each([
    ["serve", "Leave out --container"],
    ["--no-color serve", "Leave out --container"],
    ["exec", "expected a program"],
    ["campaign --queue redis://127.0.0.1:6379", "host.docker.internal"],
    ["run healthy --logs /no-such-folder/logs", "cannot mount /"],
  ])("refuses %s", async (command, reason) => {
    const refusal = { code: 64, err: expect.stringContaining(reason) };
    expect(await folder.trial("--container", ...command.split(" "))).toMatchObject(refusal);
  });

  it("passes on the shell's variables without their values, except those of the host", async () => {
    const passed = {
      API_KEY: "private",
      MIN_ISR: "1",
      DATA: folder.path,
      JAVA_OPTS: "-ea",
      NODE_ENV: "test",
    };
    const kept = { JAVA_HOME: "/jdk", CERTIFICATES: "/etc", HTTPS_PROXY: "localhost:3128" };
    for (const [name, value] of Object.entries({ ...passed, ...kept })) vi.stubEnv(name, value);
    vi.stubEnv("KAFKA_TRIAL_ENV", "JAVA_OPTS");
    engine("docker");
    await folder.trial("--container", "list");
    const words = wordsOf("docker-run");
    for (const name of Object.keys(passed)) expect(words).toContain(`--env=${name}`);
    for (const name of [...Object.keys(kept), "HOME"]) expect(words).not.toContain(`--env=${name}`);
    expect(words.join()).not.toContain("private");
  });

  it("names its mounts if a file is missing", async () => {
    vi.stubEnv("KAFKA_TRIAL_IN_CONTAINER", "/project");
    const { err } = await folder.trial("run", "../none.yaml");
    expect(err).toContain("The container sees only /project. KAFKA_TRIAL_MOUNT adds");
  });

  it("mounts the repository that a worktree belongs to", () => {
    for (const name of ["main/.git/worktrees/fix", "fix"]) mkdirSync(at(name), { recursive: true });
    folder.write("fix/.git", `gitdir: ${at("main/.git/worktrees/fix")}\n`);
    const targets = mountsFor(at("fix"), []).map(({ target }) => target);
    expect(targets.slice(0, 2)).toEqual([at("fix"), at("main/.git")]);
  });

  it("prints commands that run in the container again", async () => {
    vi.stubEnv("KAFKA_TRIAL_IN_CONTAINER", "1");
    const { out } = await folder.trial("run", "healthy", "--seed", "1", "--set", "duration=1s");
    expect(out).toContain("npx --no -- trial --container run healthy --seed 1");
  });

  it.each([
    ["a symbolic link", ["link.yaml"], ["far"]],
    ["a folder that does not exist yet", ["--logs", "../../logs/new/run"], ["logs"]],
    ["one of several values", ["--with", "clients=java,../../far/driver.js"], ["far"]],
    ["a JVM option", ["--jvm-option", "-javaagent:../../far/s.yaml"], ["far"]],
    ["a device", ["--history", "/dev/stdout"], []],
    ["no path", ["--set", "http.requests.0.get=/orders"], []],
  ])("mounts the project, and what %s leads to", (_, words, more) => {
    for (const name of ["app/node_modules", "app/test", "far", "logs"])
      mkdirSync(at(name), { recursive: true });
    folder.write("far/s.yaml", "");
    if (!existsSync(at("app/test/link.yaml")))
      symlinkSync("../../far/s.yaml", at("app/test/link.yaml"));
    const targets = mountsFor(at("app/test"), words).map(({ target }) => target);
    expect(targets.filter((one) => one.startsWith(at("")))).toEqual(["app", ...more].map(at));
  });

  it("does not mount the home folder for a file that is not there", () => {
    const mounts = mountsFor(at(""), [join(homedir(), "mistyped.yaml")]);
    expect(mounts.map(({ target }) => target)).not.toContain(homedir());
  });

  it("mounts the repository and the folders that arguments name, but none of the image's", () => {
    for (const name of ["shop/.git", "shop/billing", "libs", "out"])
      mkdirSync(at(name), { recursive: true });
    const words = ["../x.yaml", "--real", "../../libs", `--out=${at("out/new.html")}`, "/usr/bin"];
    const targets = mountsFor(at("shop/billing"), words).map(({ target }) => target);
    expect(targets).toEqual([at("shop"), at("libs"), at("out")]);
    expect(() => mountsFor("/", [])).toThrow("cannot mount /");
    expect(mountOption({ source: '/a,"b"', target: "/c:d" })).toBe(
      '--mount=type=bind,"source=/a,""b""",target=/c:d',
    );
  });
});

const scenario = (text: string) =>
  folder.write("s.yaml", `name: s\ndescription: s\nduration: 1s\ntopics: [{ name: t }]\n${text}\n`);

it("names a program that was built for macOS", () => {
  writeFileSync(at("service"), Buffer.from("cffaedfe0c000001", "hex"), { mode: 0o755 });
  const command = { module: at(""), command: ["./service"], args: [], env: {} };
  expect(() => programOf(command)).toThrow(/is a program for macOS.*--container exec/);
});

it.each([".venv/bin/python3", "../venv/bin/python3", "python3"])(
  "runs %s from the environment for Linux, in the container only",
  (program) => {
    for (const name of ["py/app/.venv/bin", "py/venv/bin", "py/.venv-linux/bin", "bin"]) {
      mkdirSync(at(name), { recursive: true });
      writeFileSync(at(`${name}/python3`), "#!/bin/sh\n", { mode: 0o755 });
    }
    const command = { module: at("py/app"), command: [program], args: [], env: {} };
    expect(programOf(command).executable).not.toContain(".venv-linux");
    vi.stubEnv("KAFKA_TRIAL_IN_CONTAINER", "1");
    expect(programOf(command).executable).toBe(at("py/.venv-linux/bin/python3"));
  },
);

describe("on a Mac", () => {
  const { platform, arch } = process;
  const pretend = (platform: string, arch: string) =>
    Object.defineProperties(process, { platform: { value: platform }, arch: { value: arch } });
  beforeAll(async () => {
    scenario("producers: [{ rate: 5 }]");
    await folder.trial("run", "s.yaml", "--out", "linux.json");
    const text = readFileSync(at("linux.json"), "utf8");
    const app = '"apps": [{ "name": "a", "module": ".", "command": ["true"] }]';
    folder.write("linux.json", text.replace(/"apps": ?\[\]/, app));
  });
  beforeEach(() => void pretend("darwin", "arm64"));
  afterEach(() => void pretend(platform, arch));

  it.each([
    ["real Kafka", "", "run healthy --real --seed 1"],
    ["real Kafka", "", "compare kip-279"],
    ["a Java application", `apps: [{ module: ${at("service.jar")} }]`, "run s.yaml"],
    ["an application with a command", "apps: [{ command: [python3, a.py] }]", "run s.yaml"],
    ["real Kafka", "", "compare"],
    ["franz-go 1.22.4", "", "run healthy --clients franz-go"],
    ["librdkafka 2.16.2", "clients: librdkafka", "campaign s.yaml --seeds 1..2"],
    ["librdkafka 2.16.2", "", "campaign healthy --seeds 1 --with clients=model,librdkafka"],
    ["franz-go 1.22.4", "", "audit server.properties --clients franz-go"],
    [
      "so it runs on the real node, which",
      `apps: [{ module: ${at("threads.cjs")} }]`,
      "run s.yaml",
    ],
    ["an application with a command", "", "replay linux.json --run-code"],
    ["an application with a command", "", "view linux.json --run-code"],
    ["a Go program", "", "run ./goproject"],
    ["an application with a command", "apps: [{ command: [python3, a.py] }]", "campaign s.yaml"],
    ["real Postgres", "services: [{ postgres: 15, engine: real }]", "run s.yaml"],
  ])("%s is refused with the command that works (%#)", async (feature, text, line) => {
    scenario(text);
    folder.write("service.jar", "");
    folder.write("threads.cjs", 'new (require("node:worker_threads").Worker)(__filename);');
    folder.write("server.properties", "min.insync.replicas=2\n");
    mkdirSync(at("goproject"), { recursive: true });
    folder.write("goproject/go.mod", "module shop\n");
    folder.write(
      "goproject/main.go",
      'package main\nimport "github.com/IBM/sarama"\nfunc main() {}\n',
    );
    const { code, err } = await folder.trial(...line.split(" "));
    expect(err).toContain(`${feature} needs Linux, and this is macOS`);
    expect(err.endsWith(`\n  npx --no -- trial --container ${line}\n`)).toBe(true);
    expect(code).toBe(64);
  });

  it("serve is not sent to the container, which would refuse it", async () => {
    scenario("apps: [{ command: [python3, a.py] }]");
    const { code, err } = await folder.trial("serve", "s.yaml", "--port", "0");
    expect([code, err]).toEqual([64, expect.stringContaining("run your program yourself")]);
    expect(err).not.toContain("--container");
  });

  it("a server that the image lacks is not sent there", async () => {
    scenario("services: [{ mysql: 8 }]");
    const { err } = await folder.trial("run", "s.yaml");
    expect(err).toContain("real MySQL needs Linux on x86-64, and this is macOS on arm64");
    expect(err).not.toContain("--container");
  });

  it("doctor lists what runs, and points to the container", async () => {
    engine("podman");
    const { out, err } = await folder.trial("doctor", "--json");
    const { features } = JSON.parse(out) as { features: { name: string; available: boolean }[] };
    expect(features.filter((one) => one.available).map((one) => one.name)).toEqual([
      expect.stringContaining("The model"),
      "--container",
    ]);
    expect(err).toContain("npx --no -- trial --container doctor");
    expect(err).not.toContain("apt install");
  });
});
