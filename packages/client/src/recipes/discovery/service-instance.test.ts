import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '@meerkat/protocol';
import { createInstance, decodeInstance, encodeInstance, uriOf } from './service-instance.ts';

const registered = { id: 'one', registrationTimeMs: 1 };

test('the default URI of an instance is a URL, with unused ports and with IPv6', () => {
  const cases = [
    [{ address: 'broker', port: 8082, sslPort: -1 }, 'http://broker:8082'],
    [{ address: 'broker', port: -1, sslPort: 8282 }, 'https://broker:8282'],
    [{ address: 'broker' }, 'http://broker'],
    [{ address: 'fd00::7', port: 8080 }, 'http://[fd00::7]:8080'],
    [{ address: '[::1]', port: 8080 }, 'http://[::1]:8080'],
  ] as const;
  for (const [fields, uri] of cases)
    assert.equal(uriOf(decodeInstance(utf8(JSON.stringify(fields)), '/')), uri);
});

test('a given payload is stored as it is, for readers that need their own class', () => {
  const payload = { '@class': 'org.example.Instance', metadata: { zone: 'eu-1' } };
  const instance = createInstance({ name: 'billing', payload }, registered);
  assert.deepEqual(JSON.parse(encodeInstance(instance)).payload, payload);
  assert.deepEqual(decodeInstance(utf8(encodeInstance(instance)), '/'), instance);
  assert.throws(
    () => createInstance({ name: 'billing', payload, zone: 'eu-1' }, registered),
    /none beside weight, zone or metadata/,
  );
});
