// Fails an assertion and catches the error, as a library might.
const assert = require("node:assert");

try {
  assert.equal(3, 4, "three is not four");
} catch (error) {
  console.log("caught", error.message);
}
