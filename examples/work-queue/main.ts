import { connect, runWithSession, type SessionWork, type ZooKeeper } from 'meerkat/client';
import { WorkQueue } from 'meerkat/client/recipes';
import { expect, withZooKeeper } from '../support/zookeeper.ts';

/* Three workers process twenty images. One of them crashes during its first image. */

const images = Array.from({ length: 20 }, (_, index) => `image-${index + 1}.png`);

await withZooKeeper(async (connectString, root) => {
  const queueOptions = { lockPath: `${root}/images-locks` };
  const finished = new AbortController();
  const begun: string[] = [];
  const done = new Map<string, string>();
  let dropped = '';
  let onDropped = (): void => {};
  const hasDropped = new Promise<void>((resolve) => {
    onDropped = resolve;
  });

  /** A worker continues after an outage, if necessary with a new session. */
  async function worker(name: string, crashes: boolean): Promise<void> {
    const run: SessionWork<void> = (zk, signal) => workOn(zk, signal, name, crashes);
    await runWithSession(connectString, run, { signal: finished.signal });
  }

  async function workOn(
    zk: ZooKeeper,
    signal: AbortSignal,
    name: string,
    crashes: boolean,
  ): Promise<void> {
    const queue = new WorkQueue(zk, `${root}/images`, queueOptions);
    for await (const work of queue.work({ signal })) {
      for (const item of work.items) {
        const image = Buffer.from(item).toString();
        begun.push(image);
        if (crashes) {
          console.log(`${name} crashes during ${image}`);
          dropped = image;
          onDropped();
          await zk.close();
          return;
        }
        // Wait for the crash, or the other workers might finish before it.
        await hasDropped;
        done.set(image, name);
        console.log(`${name} has processed ${image}`);
      }
      await work.done();
      if (done.size === images.length) finished.abort();
    }
  }

  await using producer = await connect(connectString);
  const queue = new WorkQueue(producer, `${root}/images`, queueOptions);
  for (const image of images) await queue.put(image);
  await Promise.all([worker('ada', false), worker('bob', false), worker('cem', true)]);

  expect(
    images.every((image) => done.has(image)),
    'every image is processed',
  );
  expect(
    begun.filter((image) => image === dropped).length === 2,
    'the dropped image is processed again',
  );
  expect(begun.length === images.length + 1, 'no other image is started twice');
  console.log(
    `all ${done.size} images are processed; ${dropped} in the end by ${done.get(dropped)}`,
  );
});
