/**
 * Finds the imports that look the same once they are compiled. With `verbatimModuleSyntax`, both
 * `import "./a"` and `import { type A } from "./a"` become a `require` whose result is not used.
 */

const STRING_OR_COMMENT = /("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')|\/\/.*|\/\*[\s\S]*?\*\//g;
const WITH_NAMES = /\b(?:import|export)\s*\{([^{}]+)\}\s*from\s*["'](.*?)["']/g;
/** `type as other` imports a value that is named `type`. */
const TYPE = /^type\s+\S+(\s+as\s+\S+)?$/;

/** Returns the specifiers of the files that a source runs although it names nothing in them. */
export function effectImports(text: string): string[] {
  const statements = text.matchAll(/\b(?:import|export\s*\*\s*from)\s*["'](.*?)["']/g);
  return [...statements].map(([, specifier = ""]) => specifier);
}

/** Returns the specifiers of the statements in which every name is marked with `type`. */
export function typeImports(text: string): string[] {
  const code = text.replace(STRING_OR_COMMENT, (_, literal = " ") => literal);
  return [...code.matchAll(WITH_NAMES)].flatMap(([, list = "", specifier = ""]) => {
    const names = list.split(",").flatMap((name) => name.trim() || []);
    return names.length > 0 && names.every((name) => TYPE.test(name)) ? specifier : [];
  });
}
