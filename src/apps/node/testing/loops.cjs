// Waits in a way that stops everything else.
setTimeout(() => {
  let ready = false;
  setTimeout(() => {
    ready = true;
  }, 100);
  while (!ready);
}, 100);
