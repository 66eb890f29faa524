/** Announces a slow step of preparing a Java application. A step that is cached is silent. */
export function announce(step: string): void {
  process.stderr.write(`${step}\n`);
}
