// Blocks the event loop forever.
setTimeout(() => {
  let ready = false;
  setTimeout(() => {
    ready = true;
  }, 100);
  while (!ready);
}, 100);
