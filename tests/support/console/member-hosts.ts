// Makes a process resolve the hosts zk1, zk2, ... to 127.0.9.1, 127.0.9.2, ...
import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';

for (const resolver of [dns, dns.promises]) {
  resolver.lookup = new Proxy(resolver.lookup, {
    apply: (lookup, target, [host, ...rest]: [string, ...unknown[]]): unknown =>
      Reflect.apply(lookup, target, [host.replace(/^zk(?=\d$)/, '127.0.9.'), ...rest]),
  });
}
syncBuiltinESMExports();
