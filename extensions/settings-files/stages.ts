/** Tells production from other environments by the names of files and folders. */

const PRODUCTION = /(?<![a-z]|(non|pre).?)prod(uction)?(?![a-z])/i;
const NOT_PRODUCTION = new RegExp(
  `(?<![a-z])(${`dev(elopment)? local tests? e2e qa uat stag(e|ing) ci examples? samples? docs? quickstart
  molecule backup bak old orig(in(al)?)?`.replace(/\s+/g, "|")})(?![a-z])`,
  "i",
);

/** Returns 1 for production, -1 for development, tests and samples, and 0 otherwise. */
export function stageOfPath(path: string): number {
  return PRODUCTION.test(path) ? 1 : -Number(NOT_PRODUCTION.test(path));
}
