const assert = require('node:assert/strict');

// Uses every entry point over TCP. The caller loads the packages in the way that is tested.
module.exports = async function scenario({ client, recipes, telemetry, testing }) {
  const ensemble = await testing.TestEnsemble.start({ members: 3, storage: 'directory', tickTimeMs: 5000 });
  try {
    const hooks = telemetry.openTelemetryHooks({});
    const zk = await client.connect(ensemble.connectString, { hooks, sessionTimeoutMs: 60_000 });
    await zk.create('/greeting', '你好');
    assert.equal(Buffer.from((await zk.getData('/greeting')).data).toString(), '你好');
    const held = await new recipes.Mutex(zk, '/lock').acquire();
    assert.equal(held.isHeld, true);
    await held.release();

    // Each class exists once, for the main entry point, the recipes and the test kit.
    const other = await ensemble.client();
    assert.ok(other instanceof client.ZooKeeper);
    assert.equal((await new recipes.Mutex(other, '/locks/report').acquire()).isHeld, true);
    await assert.rejects(zk.getData('/missing'), client.NoNodeError);
    await assert.rejects(other.getData('/missing'), client.NoNodeError);
    await assert.rejects(async () => new recipes.Mutex(zk, 'relative').acquire(), client.BadArgumentsError);
    assert.equal(require('@meerkat/client').NoNodeError, client.NoNodeError);
    assert.equal(require('@meerkat/client/browser').SaslError, client.SaslError);
    await zk.close();
    return 'passed';
  } finally {
    await ensemble.close();
  }
};
