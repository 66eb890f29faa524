/** The errors of `trial compare` that occur before real Kafka starts. */
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { format } from "./compare-command.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
afterEach(() => vi.unstubAllEnvs());

test("checks that only the model violated, or that ran in part, are reported", () => {
  const run = { story: "s", kafka: "4.4.0", zooKeeper: null, fingerprint: null, seconds: 1 };
  const same = { lines: 3, differences: [], violations: [], knownBugs: [], modelOnly: [] };
  const text = format(
    {
      ...run,
      ...same,
      evaluated: ["A"],
      partial: [{ check: "A", except: "a part" }],
      violatedOnlyInModel: ["A", "B"],
    },
    false,
  );
  expect(text).toContain("A was violated in the model, but not on real Kafka");
  expect(text).toContain("B was violated in the model, but was not evaluated on real Kafka");
  expect(text).toContain("1 checks evaluated (1 in part)");
  expect(text).toContain("2 violated only in the model");
});

describe("trial compare", () => {
  test("says what it needs when Java and Maven are missing", async () => {
    vi.stubEnv("PATH", folder.path);
    const { code, out, err } = await folder.trial("compare", "kip-279");
    expect({ code, out }).toEqual({ code: 64, out: "" });
    expect(err).toContain(
      "a JDK of Java 17 or newer (javac: not found), and Maven (mvn: not found)",
    );
  });

  test.each([
    [["kip-278"], 'no story "kip-278". Did you mean "kip-279"? A path must end in .txt.'],
    [
      ["kip-279", "--kafka", "4.3"],
      "--kafka 4.3: unsupported version. Supported: 4.4.0, 3.9.2, 3.6.2, 2.8.2.",
    ],
    [
      ["kip-279", "--protocol", "0.11"],
      "--protocol 0.11: unsupported protocol. Supported: 2.6, 0.11.0-IV0.",
    ],
    [
      ["kip-279", "--kafka", "4.4", "--protocol", "2.6"],
      "--protocol 2.6: older inter-broker protocols need ZooKeeper mode",
    ],
    [
      ["kip-279", "--kafka", "4.4", "--mode", "zookeeper"],
      "--kafka 4.4: this version cannot be compared in zookeeper mode",
    ],
    [
      ["missed-deposition", "--mode", "zookeeper"],
      "57-missed-deposition needs KRaft, which Kafka 3.9.2 does not use",
    ],
    [
      ["session-moved", "--mode", "kraft"],
      "13-session-moved needs ZooKeeper, which Kafka 3.9.2 in KRaft mode does not use",
    ],
  ])("%s", async (args, message) => {
    const { code, out, err } = await folder.trial("compare", ...args);
    expect({ code, out, err }).toEqual({ code: 64, out: "", err: `error: ${message}\n` });
  });
});
