/** Blocks for the requested time, then responds. */
globalThis.onconnect = ({ ports: [port] }) => {
  port.onmessage = ({ data: forMs }) => {
    const endMs = performance.now() + forMs;
    while (performance.now() < endMs);
    port.postMessage('done');
  };
};
