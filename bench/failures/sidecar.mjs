// A proxy as in a service mesh: it accepts every connection, and closes it if the server does not
// listen. Its arguments have the form <own port>:<port of the server>.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

for (const pair of process.argv.slice(2)) {
  const [ownPort = 0, port = 0] = pair.split(':').map(Number);
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port, noDelay: true });
    pipeline(client, server, client, () => server.destroy());
  });
  await once(proxy.listen(ownPort, '0.0.0.0'), 'listening');
}
console.log('listening');
