// Prints the outcomes of the two features that load an optional package.
import { nodePorts, secureContextOf } from '@meerkat/client';

Promise.allSettled([
  secureContextOf({ trustStore: { store: 'trust.p12', passphrase: 'secret' } }),
  nodePorts.kerberos({ principal: 'a@EXAMPLE.ORG', keytab: 'missing' }, 'localhost').step(new Uint8Array()),
]).then((outcomes) => {
  for (const { status, reason } of outcomes) console.log(reason?.message ?? status);
});
