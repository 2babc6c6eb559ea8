import assert from 'node:assert/strict';
import { type Acl, creatorAllAcl, openAcl, readAcl } from '@meerkat/client';
import type { Locator } from 'playwright-core';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { answerDialog, button, openPage, row, see } from '../../support/browser.ts';
import { signIn, untilOpen, visit } from '../../support/console/console-page.ts';
import { connectFrom } from '../../support/console/sample-data.ts';
import { closeDialog, dialogKeys, openAction } from '../../support/console/subtree-dialogs.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('a write holds only for the znode that the user saw', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, ...dialogKeys });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
  const page = await openPage(suite, `${url}/ui/`);
  const dialog = page.getByRole('dialog');
  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  const dataOf = async (path: string) => String(Buffer.from((await zk.getData(path)).data ?? []));
  const replace = (path: string, acl: Acl) =>
    zk.multi([
      { op: 'delete', path },
      { op: 'create', path, data: 'secret', acl },
    ]);
  /** Changes the tree after the press, so that only the server can notice. Returns its status. */
  const pressAcross = async (target: Locator, change: () => Promise<unknown>) => {
    await page.route('**/api/v1/**', async (route) => {
      if (route.request().method() === 'GET') return route.continue();
      await change();
      await route.continue();
      change = async () => {};
    });
    const answered = page.waitForResponse((answer) => answer.request().method() !== 'GET');
    await target.click();
    const status = (await answered).status();
    await page.unrouteAll({ behavior: 'wait' });
    return status;
  };
  const editAcl = async (path: string) => {
    await visit(page, `tree?path=${path}&tab=acl`);
    await untilOpen(page, path);
    await button(page, 'Edit the ACL').click();
    await dialog.getByRole('textbox').fill('world:anyone:cdra');
  };

  await suite.test('an ACL is not written to a znode that was created again', async () => {
    await editAcl(await zk.create('/acl', 'public'));
    const status = await pressAcross(button(dialog, 'Save'), () => replace('/acl', creatorAllAcl));
    assert.equal(status, 412);
    await see(dialog, '/acl was deleted and created again.');
    await see(dialog, 'digest:ops can do everything.');
    await see(dialog.getByRole('figure'), 'secret');
    assert.equal(await button(dialog, 'Save').isDisabled(), true);
    assert.equal((await request(`${url}/api/v1/znodes/acl`)).status, 403);
    await closeDialog(dialog);
  });

  await suite.test('an ACL exposes a new value only once the user accepts that', async () => {
    await editAcl(await zk.create('/busy', '', { acl: creatorAllAcl }));
    const write = () => zk.setData('/busy', 'secret');
    assert.equal(await pressAcross(button(dialog, 'Save'), write), 412);
    await see(dialog, '/busy has another value now.');
    await button(dialog, 'Go on with any value').click();
    assert.equal(await pressAcross(button(dialog, 'Save'), write), 200);
    await dialog.waitFor({ state: 'detached' });
  });

  for (const [name, change, warning] of [
    ['is replaced', (path: string) => replace(path, openAcl), 'was deleted and created again.'],
    ['gets another ACL', (path: string) => zk.setAcl(path, openAcl), 'has another ACL now.'],
  ] as const) {
    const createPrivate = () =>
      zk.create('/private-', 'old', { acl: creatorAllAcl, mode: 'persistentSequential' });

    await suite.test(`a value is not saved to a znode that ${name}`, async () => {
      const path = await createPrivate();
      await openAction(page, path, 'Edit');
      await page.getByRole('textbox').fill('password');
      assert.equal(await pressAcross(button(page, 'Save'), () => change(path)), 412);
      await see(page.getByRole('alert'), warning);
      await see(page, 'Anyone can do everything.');
      assert.notEqual(await dataOf(path), 'password');
      await button(page, 'Replace version 0').click();
      await see(page, 'Version 1');
    });

    await suite.test(`a child is not created in a znode that ${name}`, async () => {
      const path = await createPrivate();
      await openAction(page, path, 'New child');
      await dialog.getByLabel('Name').fill('child');
      assert.equal(await pressAcross(button(dialog, 'Create'), () => change(path)), 412);
      await see(dialog, warning);
      assert.deepEqual(await zk.getChildren(path), []);
      await button(dialog, 'Go on with this znode').click();
      await button(dialog, 'Create').click();
      await untilOpen(page, `${path}/child`);
    });

    for (const action of ['Delete', 'Copy', 'Move', 'Import']) {
      await suite.test(`${action} leaves alone a znode that ${name}`, async () => {
        const path = await createPrivate();
        await openAction(page, path, action);
        if (action === 'Import') {
          const buffer = Buffer.from('{"path":"/","data":"password"}\n');
          const file = { name: 'one.jsonl', mimeType: 'text/plain', buffer };
          await dialog.getByLabel('Exported file').setInputFiles(file);
          await dialog.getByRole('switch', { name: 'Replace the data' }).click();
        } else await dialog.getByRole('textbox').fill(action === 'Delete' ? 'shop' : '/target');
        if (action !== 'Delete') await button(dialog, 'Preview').click();
        await dialog.getByRole('figure').waitFor();
        assert.equal(await pressAcross(button(dialog, action), () => change(path)), 412);
        await see(dialog, warning);
        assert.notEqual(await dataOf(path), 'password');
        assert.equal(await zk.exists('/target'), null);
        await see(dialog, 'nothing is written');
        await closeDialog(dialog);
      });
    }
  }

  await suite.test('a parent whose value changes all the time gets a child', async () => {
    await openAction(page, await zk.create('/beating'), 'New child');
    await dialog.getByLabel('Name').fill('child');
    const beat = () => zk.setData('/beating', 'beat');
    assert.equal(await pressAcross(button(dialog, 'Create'), beat), 201);
    await untilOpen(page, '/beating/child');
  });

  await suite.test('the dialog of Delete stays when another client deletes first', async () => {
    await openAction(page, await zk.create('/twice'), 'Delete');
    await dialog.getByRole('textbox').fill('shop');
    await see(dialog, 'This deletes 1 znode');
    await zk.delete('/twice');
    await see(dialog, '/twice has been deleted meanwhile.');
    assert.equal(await button(dialog, 'Delete').isDisabled(), true);
    await closeDialog(dialog);
  });

  await suite.test('Cancel in the editor asks before it discards a change', async () => {
    await openAction(page, await zk.create('/typed', '', { acl: readAcl }), 'Edit');
    await page.getByRole('textbox').fill('unsaved');
    const cancel = () => button(page, 'Cancel').click();
    assert.match(await answerDialog(page, 'dismiss', cancel), /Discard your changes to \/typed/);
    assert.equal(await page.getByRole('textbox').inputValue(), 'unsaved');
    await answerDialog(page, 'accept', cancel);
    await untilOpen(page, '/typed');
  });

  const confine = (subtree: string) =>
    request(`${url}/api/v1/rules`, {
      method: 'POST',
      headers: asSuperuser,
      json: { kind: 'confine', client: 'digest:shop', write: [subtree] },
    });

  await suite.test('a rule that another operator has added is not replaced unseen', async () => {
    await visit(page, 'clients?tab=rules');
    await button(page, 'Add rule').click();
    await button(dialog, 'Confine').click();
    await dialog.getByLabel('Client').fill('digest:shop');
    await dialog.getByLabel('may write').fill('/mine');
    await button(dialog, 'Add rule').click();
    await button(dialog, 'Add it anyway').waitFor();
    assert.equal(await pressAcross(button(dialog, 'Add it anyway'), () => confine('/a')), 412);
    await button(dialog, 'Add rule').click();
    await see(dialog, 'This replaces the present rule of digest:shop: writes /a.');
    await closeDialog(dialog);
  });

  await suite.test('a rule that was replaced behind the dialog is not removed', async () => {
    await button(row(page, 'writes /a'), 'Remove rule').click();
    await confine('/b');
    await see(page, 'writes /b');
    await button(dialog, 'Remove rule').click();
    await see(dialog, 'The rule of digest:shop has changed meanwhile');
    await closeDialog(dialog);
    await button(row(page, 'writes /b'), 'Remove rule').click();
    await button(dialog, 'Remove rule').click();
    await see(page, 'No rules.');
  });
});
