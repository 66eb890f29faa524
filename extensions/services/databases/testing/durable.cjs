// Every acknowledged write is stored.
const assert = require("node:assert");

module.exports = async ({ written }) => {
  assert.ok(written.length > 0, "nothing was written");
  const store = await require("./stores.cjs")[written[0].key]();
  const stored = new Set(await store.read());
  await store.close();
  const lost = written.filter(({ value }) => !stored.has(value));
  assert.equal(lost.length, 0, `${lost.length} acknowledged writes are lost`);
};
