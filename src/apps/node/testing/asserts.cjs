// Asserts something wrong, where a library would take the error for one of its own.
const assert = require("node:assert");

try {
  assert.equal(3, 4, "three is not four");
} catch (error) {
  console.log("caught", error.message);
}
