/** Prints the test files of the subject that is its argument, one on each line. */
import { globSync } from "tinyglobby";
import { subjectOf } from "../scripts/subjects.ts";

const files = globSync("**/*.test.ts", { ignore: ["**/node_modules/**", "dist"] });
for (const file of files.sort()) if (subjectOf(file) === process.argv[2]) console.log(file);
