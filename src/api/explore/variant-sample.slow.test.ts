import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { describe, expect, it } from "vitest";
import { failureFile } from "../../analysis/replay/failure-file.ts";
import { recordedOptions } from "../../analysis/replay/recorded-options.ts";
import { runTrial } from "../../trial/trial.ts";
import { soakOnly } from "../../util/testing/samples.ts";
import { SAFE, sampleOf, UNSAFE } from "./testing/sampled-variants.ts";

describe("the sample of a variant", { timeout: 120_000 }, () => {
  it.each([
    ["ignore-producer-epoch", "3.9", "loss", 1],
    ...soakOnly(["ignore-producer-epoch", "4.4", "loss", 1]),
    ["deduplicate-single-records", "3.9", "duplicate", 1],
    ...soakOnly(
      ["acknowledge-under-large-backlog", "4.4", "loss", 1],
      ["read-ahead-in-long-logs", "3.9", "loss", 1],
      ["join-when-close", "4.4", "loss", 2],
      ["ignore-100-behind", "3.9", "loss", 1],
    ),
    ["ignore-4000-behind", "4.4", "loss", 1],
    // Only a strike finds this one. A leader is replaced sooner than the follower is ignored.
    ["ignore-long-silent", "4.4", "loss", 2],
  ])("refutes %s on Kafka %s with a trial that replays", (name, kafka, harm, faults) => {
    const { found } = sampleOf(UNSAFE[name], { kafka }, 2);
    expect(found).toMatchObject({ harm, faults });
    const file = failureFile(found.result, { version: "0", build: "test" }, [], undefined, [harm]);
    const replay = runTrial({ ...recordedOptions(file), variant: { name, ...UNSAFE[name] } });
    expect(replay).toMatchObject({ verdict: "violated", fingerprint: file.fingerprint });
  });

  it.each([
    ...soakOnly(
      ["await-only-members", { kafka: "4.4" }],
      ["leave-early", { "min.insync.replicas": 1 }],
    ),
    ["elect-last-in-isr", { kafka: "4.4", acks: 1 }],
    ["accept-every-write", { "enable.idempotence": false }],
  ])("does not blame %s with %o", (name, settings) => {
    const { found, trials, shares } = sampleOf(SAFE[name], settings);
    expect(found).toBeNull();
    expect(trials).toBeGreaterThan(1);
    expect(shares).toEqual(shares.toSorted((a, b) => a - b));
    expect(shares.at(-1)).toBe(1);
  });

  it("reports a harm beyond the bound if it finds none within it", () => {
    expect(sampleOf(UNSAFE["remember-three-batches"], { timeouts: "fast" }, 0).found?.faults).toBe(
      1,
    );
  });

  it("gives the same result every time", () => {
    const sample = () => JSON.stringify(sampleOf(UNSAFE["remember-three-batches"]));
    expect(sample()).toBe(sample());
  });

  it("does not import fast-check, which is an optional peer", async () => {
    const { metafile } = await build({
      entryPoints: [fileURLToPath(new URL("variant-sample.ts", import.meta.url))],
      bundle: true,
      packages: "external",
      write: false,
      metafile: true,
    });
    const imports = Object.values(metafile.inputs).flatMap((input) => input.imports);
    expect(imports.map(({ path }) => path)).not.toContain("fast-check");
  });
});
