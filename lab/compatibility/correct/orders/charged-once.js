// Each order is charged exactly once.
const assert = require("node:assert");

module.exports = ({ orders, charges }) => {
  /** What the provider has booked, by idempotency key. */
  const booked = new Map();
  for (const { value } of charges) {
    const charge = JSON.parse(value);
    booked.set(charge.idempotencyKey, charge.order);
  }
  const times = new Map();
  for (const order of booked.values()) times.set(order, (times.get(order) ?? 0) + 1);
  for (const { key } of orders) {
    const count = times.get(key) ?? 0;
    assert.equal(
      count,
      1,
      `${key} was ${count === 0 ? "never charged" : `charged ${count} times`}`,
    );
  }
};
