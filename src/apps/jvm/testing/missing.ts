import { installation, NoJava } from "../index.ts";

/** What is missing here, or "". */
export const missing = (() => {
  try {
    installation();
    return "";
  } catch (error) {
    if (error instanceof NoJava) return error.message;
    throw error;
  }
})();
