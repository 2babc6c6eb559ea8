import assert from 'node:assert/strict';
import test from 'node:test';
import type { PeerNetwork } from '../base/ports.ts';
import { parseQuorumConfig } from '../quorum/quorum-config.ts';
import { quorumVerifierOf } from '../quorum/quorum-verifier.ts';
import { QuorumView } from '../quorum/quorum-view.ts';
import { ElectionLinks } from './election-links.ts';
import { electorDefaults } from './elector.ts';
import { encodeInitialMessage } from './initial-message.ts';
import { redialMs } from './link-state.ts';
import { FakeClock } from './testing/fake-clock.ts';

/** Member 2, which has begun to dial member 1. Its dials have the ids 1, 2 and so on. */
function dialling() {
  const pending = new Set<number>();
  let [dials, requests] = [0, 100];
  const peers: Partial<PeerNetwork> = {
    dial: () => {
      pending.add(++dials);
      return dials;
    },
    destroy: (id) => void pending.delete(id),
    checkPeer: () => null,
  };
  const clock = new FakeClock();
  const links = new ElectionLinks(
    { ...electorDefaults, myId: 2 },
    new QuorumView(quorumVerifierOf(parseQuorumConfig('server.1=a:1:2\nserver.2=b:1:2'))),
    { clock, peers: peers as PeerNetwork },
    { onMessage() {}, onLinkUp() {}, onLinkLost() {}, onUnreachable() {}, onNotice() {} },
  );
  links.connect(1);
  /** Lets member 1 ask for a link after this time, and returns the pending dials. */
  const askAfter = (ms: number): number[] => {
    clock.advance(ms);
    const hello = encodeInitialMessage(1, [{ host: 'a', port: 2 }], false);
    links.accept(++requests, { host: 'a', port: 5000 });
    links.onPeerBytes(requests, hello, 0, hello.length);
    return [...pending];
  };
  return { links, askAfter };
}

test('a request for a link replaces a dial that has lost a packet, and no younger one', () => {
  const { links, askAfter } = dialling();
  assert.deepEqual(askAfter(redialMs - 1), [1]);
  assert.deepEqual(askAfter(1), [2]);
  links.onPeerClosed(1, 'closed');
  assert.equal(links.isUnreachable(1), false);
  links.onPeerOpened(2);
  assert.deepEqual(links.linkedServers(), [1]);
});

test('repeated requests for a link leave a slow dial its time', () => {
  const { askAfter } = dialling();
  for (let count = 0; count < 4; count++) assert.deepEqual(askAfter(redialMs), [2]);
});
