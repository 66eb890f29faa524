/** Merges a module's override files into its other files, as Terraform does. */
import { baseName } from "../contents.ts";
import type { Block, HclFile } from "./hcl.ts";
import { UNKNOWN } from "./hcl-values.ts";

export const OVERRIDE_FILE = /(^|_)override\.tf$/;

export function mergedBlocks(files: readonly HclFile[]): Block[] {
  const overrides = files
    .filter(({ file }) => OVERRIDE_FILE.test(baseName(file)))
    .sort((a, b) => (baseName(a.file) < baseName(b.file) ? -1 : 1));
  const all = files.filter((file) => !overrides.includes(file)).flatMap(({ blocks }) => blocks);
  for (const override of overrides.flatMap(({ blocks }) => blocks)) {
    // Locals are looked up in order, so it is enough to merge them into their first block.
    const base = all.find(({ words }) => words.join() === override.words.join());
    if (base === undefined) all.push(withUnknownCount(override));
    else all[all.indexOf(base)] = merged(base, override);
  }
  return all;
}

/** The block that it overrides is in a file that is not read. */
function withUnknownCount(block: Block): Block {
  return { ...block, attributes: new Map(block.attributes).set("count", () => UNKNOWN) };
}

/** A nested block replaces all blocks of its type. */
function merged(base: Block, { line, attributes, blocks }: Block): Block {
  const typeOf = ({ words }: Block): string | undefined => words[Number(words[0] === "dynamic")];
  const replaced = blocks.map(typeOf);
  return {
    words: base.words,
    line: base.line || line,
    attributes: new Map([...base.attributes, ...attributes]),
    blocks: [...base.blocks.filter((block) => !replaced.includes(typeOf(block))), ...blocks],
  };
}
