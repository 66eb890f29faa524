/** The entry point of worker threads. Piscina calls the default export with each job. */
export { work as default } from "../src/campaign/workers/work.ts";
