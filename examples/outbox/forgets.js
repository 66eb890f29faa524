// Deletes events from the outbox and then publishes them. A crash in between loses them.
require("./shop.js").open(async (pool, send) => {
  const { rows } = await pool.query("delete from outbox returning event");
  if (rows.length > 0) await send(rows);
});
