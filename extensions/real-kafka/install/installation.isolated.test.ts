/** Tests the fallback to cold JVMs, with jars that contain no Kafka. */
import { describe, expect, test } from "vitest";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { missing } from "../../runtime/jvm/testing/missing.ts";
import { type Installation, imageOf } from "./installation.ts";

const NO_KAFKA: Installation = {
  release: "/nowhere/libs",
  version: "4.4.0",
  jars: "/nowhere/libs/kafka.jar",
  formatted: "/nowhere/formatted",
  logging: [],
};

describe.skipIf(missing !== "")("jars on which the warm-up cannot run", () => {
  test("start cold, and the user is told why", async () => {
    const said: string[] = [];
    const image = await imageOf(NO_KAFKA, { start: "warm", say: (text) => said.push(text) });
    expect(image).toBeUndefined();
    expect(said).toEqual([
      expect.stringMatching(/^JVMs will start cold, .* javac failed to compile the warm-up/),
    ]);
  });

  test("are an error in a worker whose campaign runs on warm JVMs", async () => {
    const required = imageOf(NO_KAFKA, { start: "warm", isRequired: true, say: () => {} });
    await expect(required).rejects.toThrow(CannotRunKafka);
  });
});
