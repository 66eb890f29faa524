import { installation, NoJava } from "../index.ts";

/** Why Java cannot run on this machine, or "" if it can. */
export const missing = (() => {
  try {
    installation();
    return "";
  } catch (error) {
    if (error instanceof NoJava) return error.message;
    throw error;
  }
})();
