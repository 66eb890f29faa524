/** Tests saving, restoring and caching JVM images, with a warm-up that takes a moment. */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { SECOND, World } from "../../../src/sim/index.ts";
import { evictImages } from "./image-cache.ts";
import { cachedImage, hostsOf, installation, Jvm, type JvmImage, tcpOf } from "./index.ts";
import { missing } from "./testing/missing.ts";

const folder = mkdtempSync(join(tmpdir(), "trial-image-"));
const jar = join(folder, "warmed.jar");
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the image of `Warmed`, and what the cache said about it. */
async function imageOf(task = "warm-up"): Promise<{ image: JvmImage; said: string[] }> {
  const said: string[] = [];
  const warmUp = { options: ["-Xmx32m", "-cp", jar], command: ["Warmed", task] };
  const image = await cachedImage(warmUp, { say: (text) => said.push(text), progress: () => {} });
  return { image, said };
}

/** Runs a restored process until it exits, and returns its output. */
function run(image: JvmImage, commandLine: readonly string[], seed = "1"): string[] {
  const world = new World({ seed });
  const output: string[] = [];
  const node = world.addNode({
    name: "restored",
    group: "client",
    factory: (context) =>
      new Jvm({
        ...{ context, image, commandLine, folder: join(folder, "restored") },
        hosts: hostsOf(world),
        network: tcpOf(world, context),
        startsIn: SECOND,
        printed: (text) => output.push(text),
        exited: (code, reason) => {
          output.push(`exit ${code}${reason === null ? "" : `: ${reason}`}`);
          context.exit();
        },
      }),
  });
  world.start(node);
  world.runUntilCondition(() => !node.running, 100 * SECOND);
  world.close();
  return output;
}

function compile(into: string, ...sources: string[]): void {
  const { java, library } = installation();
  const flags = ["-Werror", "-cp", join(dirname(library), "machine.jar"), "-d", into];
  execFileSync(join(java.home, "bin/javac"), [...flags, ...sources]);
}

describe.skipIf(missing !== "" || process.arch !== "x64")("a JVM image", () => {
  const sources = join(import.meta.dirname, "testing/image");
  let image: JvmImage;

  beforeAll(async () => {
    // Use the agent from the user's cache, but keep the images out of it.
    const { java } = installation();
    vi.stubEnv("XDG_CACHE_HOME", join(folder, "cache"));
    const classes = join(folder, "classes");
    compile(classes, join(sources, "Warmed.java"), join(sources, "Decision.java"));
    execFileSync(join(java.home, "bin/jar"), ["cf", jar, "-C", classes, "."]);
    ({ image } = await imageOf());
    return () => vi.unstubAllEnvs();
  });

  it("starts every process from the state after the warm-up", () => {
    for (const color of ["red", "blue"]) {
      expect(run(image, [`-Dcolor=${color}`, "Warmed", "report"])).toEqual([
        `run 2 ${color}`,
        "accepted 500000",
        expect.stringMatching(/^random /),
        "exit 0",
      ]);
    }
  });

  it("seeds the random generators in static fields from the trial's seed", () => {
    const random = (seed: string) => run(image, ["Warmed", "report"], seed)[2];
    expect(random("1")).toBe(random("1"));
    expect(random("1")).not.toBe(random("2"));
  });

  it("lets one process redefine a method that the JIT has inlined", () => {
    const source = join(folder, "Decision.java");
    writeFileSync(
      source,
      readFileSync(join(sources, "Decision.java"), "utf8").replace("< 5", "<= 5"),
    );
    compile(folder, source);
    const changed = join(folder, "Decision.class");
    expect(run(image, ["Warmed", "redefine", changed])).toEqual(["accepted 600000", "exit 0"]);
    expect(run(image, ["Warmed", "report"])[1]).toBe("accepted 500000");
  });

  it("saves a restored process as another image, which does not need its parent", async () => {
    const command = ["Warmed", "redefine", join(folder, "Decision.class")];
    const reporter = { say: () => {}, progress: () => {} };
    const child = await cachedImage({ options: [], command, parent: image }, reporter);
    renameSync(image.folder, `${image.folder}.away`);
    const [first, second] = ["1", "2"].map((seed) => run(child, ["Warmed", "report"], seed));
    renameSync(`${image.folder}.away`, image.folder);
    expect(first).toEqual([expect.anything(), "accepted 600000", expect.anything(), "exit 0"]);
    expect(first[2]).not.toBe(second[2]);
    expect(run(image, ["Warmed", "report"])[1]).toBe("accepted 500000");
  });

  it("is unavailable on another processor architecture", async () => {
    const arch = vi.spyOn(process, "arch", "get").mockReturnValue("arm64");
    const attempt = imageOf().finally(() => arch.mockRestore());
    await expect(attempt).rejects.toThrow("images need x86-64, and this is arm64");
  });

  it("is reused as long as it works", async () => {
    expect(await imageOf()).toEqual({ image, said: [] });
  });

  it("is rebuilt if it is truncated, and then behaves as before", async () => {
    const before = run(image, ["Warmed", "report"]);
    truncateSync(join(image.folder, "image"), 1_000_000);
    expect((await imageOf()).said).toEqual([expect.stringMatching(/is truncated; rebuilding it$/)]);
    expect(run(image, ["Warmed", "report"])).toEqual(before);
  });

  it("is never restored after a file that it uses has changed", async () => {
    utimesSync(jar, new Date(), new Date(Date.now() + 5_000));
    const problem = `cannot restore the JVM image: ${jar} has changed`;
    expect(run(image, ["Warmed", "report"])).toEqual([expect.stringContaining(problem)]);
    expect((await imageOf()).said).toEqual([`${problem}; rebuilding it`]);
    expect(run(image, ["Warmed", "report"]).at(-1)).toBe("exit 0");
  });

  it("is awaited while another command builds it", async () => {
    const partial = `${image.folder}.partial-other`;
    renameSync(image.folder, partial);
    utimesSync(partial, new Date(), new Date());
    setTimeout(() => renameSync(partial, image.folder), 300);
    expect((await imageOf()).said).toEqual([expect.stringMatching(/^waiting for another command/)]);
  });

  it.each([
    ["fail", "the warm-up failed: java.lang.IllegalStateException: broken on purpose"],
    ["hang", "the warm-up made no progress"],
  ])("is not attempted again after a warm-up that does %s", async (task, message) => {
    const failures = () =>
      readdirSync(dirname(image.folder), { recursive: true }).filter((name) =>
        String(name).endsWith("failure.txt"),
      ).length;
    const before = failures();
    await expect(imageOf(task)).rejects.toThrow(message);
    expect(failures()).toBe(before + 1);
    await expect(imageOf(task)).rejects.toThrow(message);
  });
});

describe("the image cache", () => {
  it("evicts abandoned, old and surplus images, but none that is in use", () => {
    const images = join(folder, "evicted");
    const add = (name: string, bytes: number, idleMinutes: number) => {
      mkdirSync(join(images, name), { recursive: true });
      writeFileSync(join(images, name, "image"), Buffer.alloc(bytes));
      const used = new Date(Date.now() - idleMinutes * 60_000);
      utimesSync(join(images, name), used, used);
    };
    add("running", 400, 1);
    add("building.partial-1", 0, 0);
    add("killed.partial-2", 0, 20);
    add("yesterday", 400, 24 * 60);
    add("last-year", 0, 365 * 24 * 60);
    evictImages(images, 1_000);
    expect(readdirSync(images).sort()).toEqual(["building.partial-1", "running", "yesterday"]);
    evictImages(images, 100);
    expect(existsSync(join(images, "yesterday"))).toBe(false);
    expect(existsSync(join(images, "running"))).toBe(true);
  });
});
