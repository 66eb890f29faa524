import { afterAll, describe, expect, it } from "vitest";
import { sized, soakOnly } from "../../util/testing/samples.ts";
import { TestFolder } from "../testing/captured.ts";
import { exploreIn, variantIn } from "../testing/explore.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const explore = (line) => exploreIn(folder, line);
const variant = (name, decisions) => variantIn(folder, name, decisions);

describe("the outages of a quorum's variant", { timeout: 300_000 }, () => {
  it.each([
    ...soakOnly(["zabCommit", "(p) => p.acks === p.ensembleSize", "kill zk1"]),
    ["zabVote", "(v, kafka) => v.current.epoch === 0 && kafka()", "kill zk3"],
    ["kraftCommit", "(l) => l.voterEndOffsets.at(-1)", "kill ctl1"],
    ...soakOnly(["kraftVote", "(v, kafka) => v.logEnd.epoch === 0 && kafka()", "restart ctl1"]),
  ])("%s: %s is blocked by %s, until it is repaired", async (decision, code, step) => {
    const name = decision.toLowerCase();
    const flags = `${variant(name, `${decision}: ${code}`)} --faults 1`;
    const usual = await explore(flags);
    expect([usual.code, usual.screen]).toEqual([
      0,
      expect.stringMatching(/HOLDS [^.]*\. Not counted: [^.]*commits no new write/),
    ]);
    const [found] = usual.answers[0].outages.counterexamples;
    expect(found).toMatchObject({ harm: "write-outage", steps: [{ step }] });

    const gated = await explore(`${flags} --fail-on unavailable`);
    expect([gated.code, gated.answers[0].warnings]).toEqual([1, []]);

    const replayed = await folder.trial("replay", found.file, "--json");
    expect([replayed.code, JSON.parse(replayed.out).findings.WritesRecover]).toEqual([1, 1]);
    variant(name, `${decision}: (_, kafka) => kafka()`);
    const repaired = await folder.trial("replay", found.file, "--json");
    expect(JSON.parse(repaired.out)).toMatchObject({ violations: [] });
  });

  it("do not include the loss of a majority", async () => {
    const flag = variant("with-leader", "zabCommit: (p, kafka) => p.hasLeaderAck && kafka()");
    const { code, screen, answers } = await explore(`${flag} --down 2 --faults ${sized(2, 3)}`);
    expect([code, answers[0].outages]).toMatchObject([
      0,
      { exhausted: 2, counterexamples: [], ofKafka: [{ faults: 2, file: null }] },
    ]);
    expect(screen).not.toContain("commits no new write");
  });
});

describe("the availability of an unmodified ensemble", { timeout: 300_000 }, () => {
  it.each([1, 2])("with %i servers is not answered by a search of three", async (size) => {
    const line = `zookeeper-search --fail-on unavailable --set cluster.zookeeper=${size}`;
    expect((await explore(line)).code).toBe(64);
  });

  it("rejects more servers down than faults", async () => {
    const { code } = await explore("zookeeper-search --fail-on unavailable --faults 1 --down 2");
    expect(code).toBe(64);
  });

  it.each([
    ["--faults 1", 0, /HOLDS 3 .* after up to 1 fault, with up to 1 server down/],
    ["--down 2", 1, /VIOLATED .* zk1 and zk2 are down/],
    ["--down 2 --set cluster.zookeeper=5", 0, /HOLDS 5 .* up to 2 servers down and no other fault/],
  ])("with %s has the exit code %i", async (flags, expected, headline) => {
    const { code, screen, answers } = await explore(
      `zookeeper-search --fail-on unavailable ${flags}`,
    );
    expect([code, answers]).toMatchObject([expected, [{ harms: ["write-outage"], doubts: [] }]]);
    expect(screen).toMatch(headline);
  });

  it("is a second answer if --fail-on also names a loss", async () => {
    const { answers } = await explore("zookeeper-search --fail-on unavailable,loss --faults 0");
    expect(answers.map(({ harms }) => harms[0])).toEqual(["loss", "write-outage"]);
  });
});
