// An order whose commit or acknowledgment succeeded is never settled again.
import assert from "node:assert";

// With transactions there is no `settled` topic, because every processed order is also settled.
export default ({ done, settled = done }) => {
  assert(settled.length > 0, "no order was settled");
  const first = new Map();
  for (const { key, value } of settled) {
    assert(!first.has(key), `settled twice: orders-${first.get(key)}, and ${value}`);
    first.set(key, value);
  }
};
