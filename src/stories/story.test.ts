import { describe, expect, it } from "vitest";
import { formatStory, parseStory, storyTitle } from "./format.ts";
import { runStory } from "./story.ts";

describe("the story format", () => {
  const text = "Title.\nmore\n\nrun 1s\n# why\nshow log x\n----\nout 1\nout 2\n\nEnd.\n";

  it("separates commentary from commands and records line numbers", () => {
    const [title, block, end] = parseStory(text);
    expect(title).toEqual({ kind: "prose", lines: ["Title.", "more"] });
    expect(block).toMatchObject({
      commands: [
        { line: 4, text: "run 1s" },
        { line: 6, text: "show log x" },
      ],
      expected: ["out 1", "out 2"],
      expectedLine: 8,
    });
    expect(end).toEqual({ kind: "prose", lines: ["End."] });
    expect(storyTitle(parseStory(text))).toBe("Title.");
  });

  it("round-trips through parsing and formatting", () => {
    expect(formatStory(parseStory(text), [["out 1", "out 2"]])).toBe(text);
  });
});

describe("running a story", () => {
  it("reports where the output differs from the file", () => {
    const text = "cluster brokers=0\n----\nwrong\n";
    const { differences, text: reported } = runStory(text);
    expect(differences).toEqual([{ line: 3, expected: ["wrong"], got: ["3 ZooKeeper servers"] }]);
    expect(reported).toBe("cluster brokers=0\n----\n3 ZooKeeper servers\n");
    expect(runStory(reported).differences).toEqual([]);
  });

  it("prints once what several clusters have in common", () => {
    const clusters = "cluster a: brokers=0\ncluster b: brokers=0 zookeeper=1\n----\n";
    const text = `${clusters}\nrun 1s\nshow znode /x\na: show znode /zookeeper\n----\n`;
    const lines = runStory(text).text.split("\n");
    expect(lines.slice(3, 5)).toEqual(["a: 3 ZooKeeper servers", "b: 1 ZooKeeper server"]);
    expect(lines).toContain("no such znode");
    expect(lines).toContain("a: no such znode");
  });

  it.each([
    ["shwo log", 'line 2: no command "shwo". Did you mean "show"?'],
    ["run", "line 2: run: expected a duration"],
    ["run 5", 'line 2: expected a duration such as 500ms, not "5"'],
    ["run 1s telling leader", 'line 2: no event type "leader". Did you mean "leaders"?'],
    ["show log orders extra", 'line 2: show: unexpected argument "extra"'],
    ["kill b9", "line 2: no node matches b9"],
    [
      "power-off zk1 unsynced=gone",
      'line 2: no value of unsynced "gone". Known: lost, kept, random.',
    ],
    ["poll c1", 'line 2: no consumer "c1" in this story'],
    ["fetch orders from=zk1", "line 2: zk1 is not a broker"],
    ["old: run 1s", 'line 2: no cluster "old". Known: .'],
  ])("%s", (command, message) => {
    expect(() => runStory(`cluster brokers=0\n${command}\n----\n`)).toThrow(message);
  });

  it("requires a cluster first and rejects unknown settings", () => {
    expect(() => runStory("run 1s\n----\n")).toThrow('line 1: the first command must be "cluster"');
    expect(() => runStory("cluster min.insync.replica=2\n----\n")).toThrow(
      'no setting "min.insync.replica". Did you mean "min.insync.replicas"?',
    );
  });
});

describe("findings", () => {
  const commands = (...lines: string[]) => `${lines.join("\n")}\n----\n`;
  const setup = ["cluster brokers=1 zookeeper=1", "topic t replicas=1", "produce t a"];
  const loss = ["wipe b1", "run 30s", "start b1", "run 10s"];
  const LOST = expect.stringMatching(/^NoAcknowledgedWriteLost: waived \(/);
  const written = (...lines: string[]) => runStory(commands(...lines)).text;

  it("passes a story that declares its loss", () => {
    const text = written(...setup, ...loss, "findings");
    expect(text.split("\n")).toContainEqual(LOST);
    expect(runStory(text).differences).toEqual([]);
  });

  it("fails a story with an undeclared finding", () => {
    const [story] = written(...setup, ...loss).split(/^findings$/m);
    const text = `${story}\n${commands("findings")}no findings\n`;
    expect(runStory(text).differences[0]?.got).toContainEqual(LOST);
  });

  it("fails a story whose declared finding does not occur", () => {
    const text = written(...setup, ...loss, "findings").replace("wipe b1", "kill b1");
    expect(runStory(text).differences[0]?.got).toContain("no findings");
  });

  it("fails on a finding after the last declaration, and adds a block when rewriting", () => {
    const result = runStory(`${written(...setup, "findings")}\n${commands(...loss)}`);
    expect(result.differences).toHaveLength(1);
    expect(result.differences[0]?.got).toContainEqual(LOST);
    expect(runStory(result.text).differences).toEqual([]);
  });

  it("fails a story that has no findings command, until it is rewritten", () => {
    const [text] = written(...setup, ...loss).split(/^findings$/m);
    const result = runStory(text);
    expect(result.differences.map(({ got }) => got)).toEqual([expect.arrayContaining([LOST])]);
    expect(runStory(result.text).differences).toEqual([]);
  });
});
