/**
 * Loads application-only dependencies lazily, so that they do not slow down every command's
 * startup.
 */
// Not named `require`, because the bundle defines that itself.
import * as nodeModule from "node:module";

export const load = nodeModule.createRequire(import.meta.url);
