import { expect, test } from "vitest";
import { releaseNamed } from "../../../src/cluster/real-releases.ts";
import { findRelease } from "../../../src/scenario/cluster/kafka-release.ts";

test.each([
  ["2.8.0", "2.8.0"],
  ["3.4", "3.4.1"],
  ["3.9", "3.9.2"],
  ["3.9.0", "3.9.0"],
  ["4.0", "4.0.0"],
  ["4.0.2", "4.0.2"],
  ["4.3", "4.3.1"],
  [undefined, "4.4.0"],
])("--real --kafka %s runs %s", (name, version) => {
  expect(releaseNamed(name)).toBe(version);
});

test.each(["2.7.2", "3.10", "5.0", "4.4.x", "4.4./../.."])(
  "--real --kafka %s is refused",
  (name) => {
    expect(() => releaseNamed(name)).toThrow("the releases supported on real Kafka are");
  },
);

test("the bugs of 4.0.0 are not excused in a patch release that has fixed them", () => {
  expect(findRelease("4.0.0").broker["feature.fenceBumpsOnce"]).toBe(false);
  expect(findRelease("4.0.1").broker).not.toHaveProperty(["feature.fenceBumpsOnce"]);
});
