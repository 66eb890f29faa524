/** The subjects of the tests. A file's folder decides its subject. */
import { existsSync, readdirSync } from "node:fs";

/** The folders that hold the product's source. */
export const SOURCE_FOLDERS: readonly string[] = ["src", "extensions", "entries"];

/** The folders whose code and tests work without the extensions. */
export const CORE_FOLDERS: readonly string[] = ["src", "properties", "scenarios"];

function foldersIn(parent: string): string[] {
  const folder = new URL(`../${parent}`, import.meta.url);
  return (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
}

const EXTENSIONS = foldersIn("extensions");
const LAB = foldersIn("lab");

/** The subject `package` has whatever needs the core and the extensions together. */
export const SUBJECT_FOLDERS: { readonly [subject: string]: readonly string[] } = {
  core: CORE_FOLDERS,
  ...Object.fromEntries(
    EXTENSIONS.map((name) => [
      name,
      [`extensions/${name}`, ...(LAB.includes(name) ? [`lab/${name}`] : [])],
    ]),
  ),
  package: [
    "entries",
    "examples",
    "tidy",
    ...LAB.filter((name) => !EXTENSIONS.includes(name)).map((name) => `lab/${name}`),
  ],
};

export const SUBJECTS: readonly string[] = Object.keys(SUBJECT_FOLDERS);

/** `path` starts at the repository's root. Throws unless exactly one subject has it. */
export function subjectOf(path: string): string {
  const [subject, ...others] = SUBJECTS.filter((name) =>
    SUBJECT_FOLDERS[name]?.some((folder) => path.startsWith(`${folder}/`)),
  );
  if (subject === undefined) throw new Error(`${path} has no subject`);
  if (others.length > 0) throw new Error(`${path} has the subjects ${subject} and ${others}`);
  return subject;
}
