/** The first tab's port, which receives the ports that other tabs send. */
let first = null;

globalThis.onconnect = ({ ports: [port] }) => {
  first ??= port;
  port.onmessage = ({ data }) => first.postMessage(data, [data]);
};
