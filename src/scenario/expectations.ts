/** Decides which fields of a scenario's `expect:` apply to a trial. */
import type { ParsedScenario } from "./schema/scenario-schema.ts";

type Expected = Partial<ParsedScenario["expect"]>;

/**
 * The user's own expectations always apply. The waivers that one of our scenarios lists describe what it shows
 * on one release and control plane, so they are left out if `isElsewhere` says that it may run on another.
 */
export function expectationsFor({ outside, ...others }: Expected, isElsewhere: boolean): Expected {
  return outside === undefined || isElsewhere ? others : { ...others, outside };
}
