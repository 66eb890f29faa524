/**
 * What only applications need is loaded when the first of them needs it: every command would start later
 * otherwise.
 */
// By this name a bundle has its own.
import * as nodeModule from "node:module";

export const load = nodeModule.createRequire(import.meta.url);
