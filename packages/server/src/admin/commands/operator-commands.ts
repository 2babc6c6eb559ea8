import { open, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { formatZxid } from '@meerkat/protocol';
import type { FastifyReply } from 'fastify';
import { ApiError } from '../base/api-error.ts';
import { commandResponse, type JsonObject } from '../base/jackson.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import type { Admin } from '../channel/admin.ts';
import { patiently } from '../http/idle-timeout.ts';
import { endBodyDeadline } from '../listener/body-deadline.ts';
import type { OperatorCommandName } from './command-table.ts';

/** The commands that need all permissions on `/`. Each returns the body of its response. */
export const operatorCommands: Readonly<
  Record<OperatorCommandName, (call: CommandCall) => Promise<Buffer | Readable>>
> = { snapshot, restore, shed_connections: shedConnections };

/** A request for a command. */
export interface CommandCall {
  readonly admin: Admin;
  readonly request: IncomingMessage;
  readonly reply: FastifyReply;
  readonly query: URLSearchParams;
  readonly visitor: Visitor;
}

async function snapshot(call: CommandCall): Promise<Buffer | Readable> {
  const { admin, reply, query, visitor } = call;
  const isDownload = (query.get('streaming') ?? 'true').toLowerCase() === 'true';
  await admin.main.ask('beginBackup', visitor, 'snapshot');
  try {
    const { path, zxid } = await patiently(call, admin.main.ask('takeSnapshot', isDownload));
    const file = await open(path);
    const { size } = await file.stat();
    reply.headers({ last_zxid: formatZxid(zxid), snapshot_size: size });
    if (!isDownload || call.request.socket.destroyed) {
      await file.close();
      return response('snapshot', {});
    }
    reply.type('application/octet-stream').header('Content-Length', size);
    return file.createReadStream();
  } finally {
    // An open file can still be read when it has been removed.
    admin.main.tell('endBackup');
  }
}

async function restore(call: CommandCall): Promise<Buffer> {
  const { admin, request, visitor } = call;
  const { uploadPath, uploadBytesMax } = await admin.main.ask('beginBackup', visitor, 'restore');
  try {
    endBodyDeadline(request);
    const hint = 'A restore needs three times the size of the snapshot as free space in dataDir.';
    await writeFile(uploadPath, limitedBody(request, uploadBytesMax, hint), { mode: 0o600 });
    const { zxid, needsRestart } = await patiently(call, admin.main.ask('restore'));
    return response('restore', {
      last_zxid: zxid,
      ...(needsRestart && { restart_required: true }),
    });
  } finally {
    endAfterResponse(call);
  }
}

async function shedConnections({ admin, request, visitor }: CommandCall): Promise<Buffer> {
  const hint = 'Send a body like {"percentage": 25}.';
  const body = await json(limitedBody(request, adminLimits.bodyBytesMax, hint)).catch(() => null);
  const percentage = (body as { percentage?: unknown } | null)?.percentage;
  if (typeof percentage !== 'number' || percentage < 0 || percentage > 100) {
    throw new ApiError('BADARGUMENTS', 'The body has no percentage from 0 to 100.', hint);
  }
  return response('shed_connections', {
    connections_shed: await admin.main.ask('shedConnections', visitor, percentage),
    percentage_requested: percentage,
  });
}

async function* limitedBody(
  request: IncomingMessage,
  bytesMax: number,
  hint: string,
): AsyncGenerator<Buffer> {
  const announcedBytes = Number(request.headers['content-length'] ?? 0);
  let bytes = 0;
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (Math.max(bytes, announcedBytes) > bytesMax) {
      throw new ApiError('TOOLARGE', `The body is longer than ${bytesMax} bytes.`, hint);
    }
    yield chunk;
  }
}

/** The end of a restore restarts the server, and this thread with it. */
function endAfterResponse({ admin, request, reply }: CommandCall): void {
  const end = (): void => admin.main.tell('endBackup');
  if (request.socket.destroyed) end();
  else reply.raw.once('close', end);
}

function response(command: OperatorCommandName, payload: JsonObject): Buffer {
  return Buffer.from([...commandResponse(command, payload)].join(''));
}
