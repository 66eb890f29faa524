/**
 * Reads YAML that has only block maps of simple values, as a file of thousands of topics does. The full
 * parser takes several times as long, and still reads everything else.
 */

/** The part of a `Tree` that plain YAML needs. */
interface PlainTree {
  readonly line: number;
  readonly text?: string;
  readonly numeral?: string;
  readonly fields?: ReadonlyMap<string, PlainTree>;
}

const ROW =
  /^( *)([A-Za-z_][\w./-]*):(?: +(?:"([^"\\\t]*)"|([A-Za-z][\w./,-]*)|(0|-?[1-9]\d{0,14})))?(?: +#.*| *)$/;
const BLANK = /^ *(#.*)?$/;
/** YAML gives these words a value that is written differently. */
const SPECIAL = /^(null|Null|NULL|True|TRUE|False|FALSE)$/;
const DEPTH_MAX = 50;

interface Level {
  readonly indent: number;
  readonly fields: Map<string, PlainTree>;
}

/** Returns null if the text has anything else, or is malformed. */
export function plainTrees(text: string): PlainTree[] | null {
  const documents: PlainTree[] = [];
  let levels: Level[] = [];
  /** The last key, if it has no value on its line. */
  let open: { readonly key: string; readonly line: number } | null = null;
  let isEmpty = false;
  for (const [i, row] of text.split("\n").entries()) {
    const line = i + 1;
    if (row === "---") {
      if (isEmpty) return null;
      [levels, open, isEmpty] = [[], null, true];
      continue;
    }
    if (BLANK.test(row)) continue;
    const [, spaces = "", key, quoted, word, numeral] = ROW.exec(row) ?? [];
    if (key === undefined || SPECIAL.test(key) || SPECIAL.test(word ?? "")) return null;
    const [indent, parent] = [spaces.length, levels.at(-1)];
    if (parent === undefined || (open !== null && indent > parent.indent)) {
      const fields = new Map<string, PlainTree>();
      if (parent === undefined || open === null) documents.push({ line, fields });
      else parent.fields.set(open.key, { line: open.line, fields });
      levels.push({ indent, fields });
    }
    while ((levels.at(-1)?.indent ?? -1) > indent) levels.pop();
    const level = levels.at(-1);
    if (level?.indent !== indent || levels.length > DEPTH_MAX) return null;
    const value = quoted ?? word ?? numeral;
    level.fields.set(key, {
      line,
      ...(value !== undefined && { text: value }),
      ...(numeral && { numeral }),
    });
    [open, isEmpty] = [value === undefined ? { key, line } : null, false];
  }
  return isEmpty || documents.length === 0 ? null : documents;
}
