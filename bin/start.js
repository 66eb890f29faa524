// `npm start`. With arguments, it is the short campaign of earlier releases, so that their flags keep working.
import { loadBundle } from "./bundle.js";
import "./v8-flags.js";

const bundle = process.argv.length === 2 ? loadBundle("campaign") : null;
if (bundle !== null) {
  process.exitCode = await bundle.parts.command().start();
  bundle.saveCodeCache();
} else {
  process.argv.splice(2, 0, "campaign", "--brief", "--budget", "28s", "--kafka", "4.4");
  await import("./trial.js");
}
