import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultLimits } from '@meerkat/engine';
import { OpCode, SpecialXid } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { ephemeral, exists, getData, setData } from '../model/operations.ts';

const timeOut = 6000;
const data = new Uint8Array(100_000);
const pingAnswer = `#${SpecialXid.ping}`;

/** A client whose reads of `/` are held, because another client is active. */
class HeavyReader {
  readonly client: ScriptedClient;
  readonly #server: InProcessServer;
  readonly #light: ScriptedClient;

  constructor() {
    const limits = {
      ...defaultLimits,
      quotaUnits: 16,
      quotaGrowthMax: 1,
      unsentBytesMax: 4_000_000,
    };
    this.#server = new InProcessServer({ limits }).start();
    this.#light = ScriptedClient.open(this.#server, {}, '10.0.0.2');
    this.client = ScriptedClient.open(this.#server, { timeOut });
    this.client.call(...setData('/', data));
    this.client.take();
    this.run(100);
  }

  /** Sends reads, of which 40 run per second. Returns the summary of their answers. */
  read(count: number): string[] {
    return Array.from({ length: count }, () => `#${this.client.send(...getData('/'))}`);
  }

  run(ms: number): void {
    for (let left = ms; left > 0; left -= 100) {
      this.#light.send(...exists('/'));
      this.#server.advance(100);
    }
  }
}

test('a held client that reads more slowly than its quota is not disconnected', () => {
  const reader = new HeavyReader();
  reader.client.connection.setReading(false);
  const expected = reader.read(100);
  reader.run(2500);
  reader.client.connection.setReading(true);
  reader.run(2500);
  assert.deepEqual(reader.client.takeSummary(), expected);
});

for (const [reads, hasWrite] of [
  ['reads', false],
  ['reads that have waited for a write', true],
] as const) {
  test(`a ping overtakes held ${reads}, and they keep their order`, () => {
    const reader = new HeavyReader();
    const { client } = reader;
    const expected = hasWrite ? [`#${client.send(...setData('/', data))}`] : [];
    expected.push(...reader.read(100));
    reader.run(100);
    client.send(OpCode.ping, undefined, SpecialXid.ping);
    expected.push(...reader.read(5));
    reader.run(timeOut / 8);
    const early = client.takeSummary();
    assert.ok(early.includes(pingAnswer) && early.length < 50, early.join());
    reader.run(2500);
    const others = early.filter((answer) => answer !== pingAnswer);
    assert.deepEqual([...others, ...client.takeSummary()], expected);
  });
}

test('a held request extends its session, also if its connection ends before it runs', () => {
  const limits = { ...defaultLimits, quotaUnits: 1, quotaGrowthMax: 1 };
  const server = new InProcessServer({
    limits,
    config: { tickTimeMs: 100, minSessionTimeoutMs: 2000 },
  }).start();
  const light = ScriptedClient.open(server, { timeOut: 2000 }, '10.0.0.2');
  const heavy = ScriptedClient.open(server, { timeOut: 2000 });
  const run = (ms: number): void => {
    for (let left = ms; left > 0; left -= 20) {
      light.send(...exists('/'));
      server.advance(20);
    }
  };
  heavy.call(...ephemeral('/alive'));
  run(100);
  heavy.send(...setData('/', new Uint8Array(900_000)));
  run(300);
  heavy.take();
  heavy.send(...getData('/'));
  run(20);
  assert.deepEqual(heavy.takeSummary(), []);
  heavy.connection.close();
  run(1940);
  light.take();
  assert.equal(light.call(...exists('/alive')).err, 0);
});

test('the search for pings leaves a flood in the network', () => {
  const reader = new HeavyReader();
  reader.read(200);
  for (let i = 0; i < 10; i++) {
    reader.run(300);
    reader.client.send(...setData('/', data));
  }
  assert.ok(reader.client.connection.unreadBytes > 7 * data.length);
});
