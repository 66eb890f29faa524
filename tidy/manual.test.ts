/** Keeps the manual about the present release. */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";

const ROOT = resolve(import.meta.dirname, "..");
const PAGES = [
  "README.md",
  ...readdirSync(join(ROOT, "docs"), { recursive: true })
    .filter((path) => path.endsWith(".md"))
    .map((path) => `docs/${path}`),
];

const read = (path) => readFileSync(join(ROOT, path), "utf8");

/** Code blocks may show fingerprints, and a page about a bug may cite a commit of Apache's. */
function commitHashes(text) {
  const prose = text.replace(/^```[\s\S]*?^```/gm, "").replace(/https:\S+/g, "");
  const words = prose.match(/\b[0-9a-f]{7,40}\b(?!\s+of\s+apache\/)/g) ?? [];
  return words.filter((word) => /\d/.test(word) && /[a-f]/.test(word));
}

it("has commit hashes only on the pages about compatibility", () => {
  const pages = [...PAGES, "CHANGELOG.md", "CONTRIBUTING.md"];
  const withHashes = pages.filter((page) => commitHashes(read(page)).length > 0);
  expect(withHashes).toEqual([
    "docs/reference/compatibility.md",
    "docs/reference/failure-files.md",
  ]);
});

it("starts the changelog with the package's version", () => {
  const { version } = JSON.parse(read("package.json"));
  expect(/^## (\d\S+)/m.exec(read("CHANGELOG.md"))[1]).toBe(version);
  expect(JSON.parse(read("package-lock.json")).version).toBe(version);
});

it("has no guide on the reading path that sends its reader to the reference", () => {
  const [path] = read("docs/README.md").split("## Reference");
  const guides = [...path.matchAll(/\((guides\/[^)]+)\)/g)].map(([, page]) => `docs/${page}`);
  expect(guides).toHaveLength(8);
  expect(guides.filter((guide) => /\]\(\.\.\/(reference|design)\//.test(read(guide)))).toEqual([]);
});
