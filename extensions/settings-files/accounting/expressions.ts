/** Makes a value unknown if a template decides it, in the same way for all formats. */
import type { FileContents } from "../contents.ts";
import { linesInBlocks } from "../text/blocks.ts";
import { ANYTHING, unknownSetting } from "../unknown.ts";

const EXPRESSION = String.raw`(\{\{(?!-? *(end|else|if|range|with|/\*))|\{%-? *include|<%=|\$\{)`;
/** A row whose name is computed may stand for any settings. */
const COMPUTED_NAME = new RegExp(String.raw`^[\s"'-]*[\w.]*${EXPRESSION}`);
const PROPERTIES_BLOCK = /(\bconfig|extraConfig|Configuration|server\.properties): *\|/;
/** So may a section whose whole value is computed. */
const COMPUTED_SECTION =
  /(^|[\s{,])(configs?|\w+_properties|extraConfig\w*|overrideConfiguration|configOverrides|server|env|environment|extraEnvVars|(kafka_)?topics|spec|storage):\s*["']?(\{\{|\{%|<%|\$\{\w+\}["']?\s*$)/;

/** A directive before a setting hides its name from the readers. */
function hidesSettings(row: string): boolean {
  return COMPUTED_NAME.test(row) || /^\s*(\{[{%]|<%).*[}>]\s*[\w.]+\s*[=:]/.test(row);
}

/** Call this after a file has been read. Terraform's reader evaluates its own expressions. */
export function retractTemplated(contents: FileContents): void {
  const { entries, shape, rows, accounted } = contents;
  if (entries.length + shape.length + contents.clients.length === 0) return;
  const conditional = linesInBlocks(rows);
  const reason = "is in a condition or a loop, so it is not certain";
  for (const entry of entries.splice(0)) {
    const { name, line } = entry;
    const unknown = conditional.has(line) ? unknownSetting(name, entry) : undefined;
    if (hidesSettings(`${name} ${entry.value}`)) contents.warnComputed(line, "this part", ANYTHING);
    else if (unknown === undefined) entries.push(entry);
    else contents.unknown(unknown, line, `${name} ${reason}`, name);
  }
  for (const { key, name = key, line = 0 } of shape)
    if (conditional.has(line)) contents.unknown({ keys: [key] }, line, `${name} ${reason}`);
  let blockIndent = Number.POSITIVE_INFINITY;
  rows.forEach((row, i) => {
    const indent = row.search(/\S/);
    if (indent >= 0 && indent <= blockIndent)
      blockIndent = PROPERTIES_BLOCK.test(row) ? indent : Number.POSITIVE_INFINITY;
    const whole = /:\s*$/.test(row) ? `${row} ${rows[i + 1]?.replace(/^[\s-]*/, "")}` : row;
    if (/^\s*#/.test(row)) return;
    const isOfProperties =
      (indent > blockIndent || /\.(properties|env)$/.test(contents.locate(i + 1).file)) &&
      !rows[i - 1]?.endsWith("\\");
    if (
      (COMPUTED_SECTION.test(whole) && !accounted.has(i + 1)) ||
      (isOfProperties && hidesSettings(row))
    )
      contents.warnComputed(i + 1, "this part", ANYTHING);
  });
}
