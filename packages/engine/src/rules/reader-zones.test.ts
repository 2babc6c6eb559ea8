import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Rule } from './rule-format.ts';
import { RuleSet } from './rule-set.ts';

const [app, team, audit] = ['x509:CN=app', 'x509:CN=team', 'x509:CN=audit'];
const rules: Rule[] = [
  { kind: 'confine', client: app, write: ['/app'], read: ['/shared'] },
  { kind: 'confine', client: team, write: ['/app/team'], read: [] },
  { kind: 'confine', client: audit, write: [], read: ['/app/logs'] },
];

function zonesOf(set: RuleSet, root: string, subject?: string) {
  const caller = subject === undefined ? null : set.of([{ scheme: 'x509', id: subject }]);
  const zones = set.readerZones.within(root, caller);
  return Object.fromEntries(zones.map(({ path, readers }) => [path, readers]));
}

test('the zones of a subtree follow its reservations and confinements', () => {
  const set = new RuleSet(rules, 0, 'subtrees');
  assert.deepEqual(zonesOf(set, '/app'), {
    '/app': [app],
    '/app/team': [team],
    '/app/logs': [app, audit],
  });
  assert.deepEqual(zonesOf(set, '/shared/new'), { '/shared/new': ['unconfined', app] });
  assert.deepEqual(zonesOf(set, '/apple'), { '/apple': ['unconfined'] });
});

test('without isolation nothing is reserved, and without confinement there is no zone', () => {
  assert.deepEqual(zonesOf(new RuleSet(rules, 0), '/app/team'), {
    '/app/team': ['unconfined', app, team],
  });
  assert.deepEqual(zonesOf(new RuleSet([{ kind: 'block', client: app }], 0, 'subtrees'), '/'), {});
});

test('a client learns nothing about the zones that it may not read', () => {
  const set = new RuleSet(rules, 0, 'subtrees');
  assert.deepEqual(zonesOf(set, '/', 'CN=team'), { '/': [], '/app/team': [team] });
  assert.deepEqual(zonesOf(set, '/app', 'CN=other'), { '/app': [] });
});
