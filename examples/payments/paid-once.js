// Each order is paid exactly once.
const assert = require("node:assert");

module.exports = ({ paid }, { calls }) => {
  const charges = new Map();
  for (const { headers, body, status } of calls) {
    if (status !== 200) continue;
    const { order } = JSON.parse(body);
    // The provider charges once per idempotency key.
    const keys = charges.get(order) ?? new Set();
    charges.set(order, keys.add(headers["idempotency-key"] ?? keys.size));
  }
  for (const [order, keys] of charges)
    assert.equal(keys.size, 1, `${order} was paid ${keys.size} times`);
  for (const { key } of paid) assert(charges.has(key), `${key} was never paid`);
};
