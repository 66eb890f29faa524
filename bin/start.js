// Runs `npm start`.
import { loadBundle } from "./bundle.js";
import "./v8-flags.js";

const bundle = loadBundle("campaign");
if (process.argv.length > 2) {
  process.stderr.write("error: npm start takes no arguments. For flags, use trial campaign\n");
  process.exitCode = 64;
} else if (bundle === null) {
  process.stderr.write("trial is not built yet: run npm run build\n");
  process.exitCode = 70;
} else {
  process.exitCode = await bundle.parts.command().start();
  bundle.saveCodeCache();
}
