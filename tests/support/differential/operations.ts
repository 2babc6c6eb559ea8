import {
  type Acl,
  AddWatchMode,
  CreateFlag,
  JuteWriter,
  OpCode,
  openAclUnsafe as openAcl,
  Perms,
  WatcherType,
  writeAcl,
} from '@meerkat/protocol';
import { operations as op } from '@meerkat/simulator';
import type { Draws } from '../draws.ts';
import { encodeRequest } from '../requests.ts';
import type { DifferentialRequest } from './step.ts';
import { isAclPath, type TreeModel } from './tree-model.ts';

/** The sources of random operations. */
export interface OperationSource {
  readonly random: Draws;
  readonly model: TreeModel;
  /** The last zxid of the reference server. */
  readonly zxid: number;
}

/** An operation without an xid. */
export interface Operation {
  readonly type: number;
  readonly text: string;
  readonly paths: readonly string[];
  readonly write: (writer: JuteWriter) => void;
}

/** Encodes an operation with an xid. */
export function toRequest(operation: Operation, xid: number): DifferentialRequest {
  const { type, text, paths, write } = operation;
  return { type, xid, paths, text, payload: encodeRequest(xid, type, write) };
}

/** The digests of the sessions' `user:password` pairs, user0:password0 to user2:password2. */
export const digestIds = [
  'user0:8hXlQd4HX7N3y07ciIXj1lOyE2A=',
  'user1:XDkd2dsEuhc9ImU3q8pa8UOdtpI=',
  'user2:lo/iTtNMP+gEZlpUNaCqLYO3i5U=',
] as const;

const sequentialFlags: readonly number[] = [
  CreateFlag.persistentSequential,
  CreateFlag.ephemeralSequential,
  CreateFlag.persistentSequentialWithTtl,
];

const validAcls: readonly (readonly Acl[])[] = [
  openAcl,
  [{ perms: Perms.read, id: { scheme: 'world', id: 'anyone' } }],
  [{ perms: Perms.all & ~Perms.delete, id: { scheme: 'world', id: 'anyone' } }],
  [{ perms: Perms.all, id: { scheme: 'auth', id: '' } }],
  [
    { perms: Perms.all, id: { scheme: 'auth', id: 'ignored' } },
    { perms: Perms.read, id: { scheme: 'world', id: 'anyone' } },
  ],
  [{ perms: Perms.read | Perms.admin, id: { scheme: 'digest', id: digestIds[0] } }],
  [
    { perms: Perms.all, id: { scheme: 'digest', id: digestIds[1] } },
    { perms: Perms.read, id: { scheme: 'ip', id: '127.0.0.1' } },
  ],
  [{ perms: Perms.all, id: { scheme: 'ip', id: '127.0.0.0/8' } }],
  [
    { perms: Perms.all, id: { scheme: 'ip', id: '10.0.0.0/8' } },
    { perms: Perms.admin, id: { scheme: 'world', id: 'anyone' } },
  ],
  [
    { perms: 0, id: { scheme: 'world', id: 'anyone' } },
    { perms: Perms.all, id: { scheme: 'digest', id: digestIds[2] } },
  ],
  [
    openAcl[0] as Acl,
    openAcl[0] as Acl,
    { perms: Perms.read, id: { scheme: 'ip', id: '127.0.0.1/32' } },
  ],
  [{ perms: 255, id: { scheme: 'world', id: 'anyone' } }],
];

const invalidAcls: readonly (readonly Acl[] | null)[] = [
  null,
  [],
  [{ perms: Perms.all, id: { scheme: 'world', id: 'someone' } }],
  [{ perms: Perms.all, id: { scheme: 'nonsense', id: 'x' } }],
  [{ perms: Perms.all, id: { scheme: 'digest', id: 'no-colon' } }],
  [{ perms: Perms.all, id: { scheme: 'digest', id: 'a:b:c' } }],
  [{ perms: Perms.all, id: { scheme: 'ip', id: 'not-an-address' } }],
  [{ perms: Perms.all, id: { scheme: 'ip', id: '127.0.0.1/99' } }],
  [{ perms: Perms.all, id: { scheme: '', id: '' } }],
  [openAcl[0] as Acl, { perms: Perms.all, id: { scheme: 'super', id: '' } }],
];

/** A create of any kind. */
export function create(source: OperationSource): Operation {
  const { random } = source;
  const type = createType(random);
  return createOf(source, type, createFlags(random, type));
}

/** A create whose ACL is not null, which in a multi is a known difference. */
function createInMulti(source: OperationSource): Operation {
  const { random } = source;
  const type = createType(random);
  return createOf(source, type, createFlags(random, type), []);
}

/** A create with the given opcode and flags. */
function createOf(
  { random, model }: OperationSource,
  type: number,
  flags: number,
  missingAcl: readonly Acl[] | null = null,
): Operation {
  const sequential = sequentialFlags.includes(flags);
  const path = sequential && random.oneIn(3) ? `${model.newPath()}/` : model.newPath();
  const data = someData(random);
  const acl = someAcl(random, path) ?? missingAcl;
  const ttl = random.oneIn(8)
    ? random.pick([0, -1, -1000, 2 ** 40, 2 ** 45])
    : 1_000 + random.below(10 ** 9);
  return {
    type,
    paths: [path],
    text: `${opName(type)} ${show(path)} flags ${flags}${type === OpCode.createTTL ? ` ttl ${ttl}` : ''} data ${data?.length ?? 'null'} acl ${showAcl(acl)}`,
    write: (writer) => {
      writer.writeString(path);
      writer.writeBuffer(data);
      writeAcls(writer, acl);
      writer.writeInt(flags);
      if (type === OpCode.createTTL) writer.writeLongFromDouble(ttl);
    },
  };
}

export function deleteNode({ random, model }: OperationSource): Operation {
  return pathAndInt(OpCode.delete, model.path(), someVersion(random), 'version');
}

export function check({ random, model }: OperationSource): Operation {
  return pathAndInt(OpCode.check, model.path(), someVersion(random), 'version');
}

export function setData({ random, model }: OperationSource): Operation {
  const path = model.path();
  const data = someData(random);
  const version = someVersion(random);
  return {
    type: OpCode.setData,
    paths: [path],
    text: `setData ${show(path)} data ${data?.length ?? 'null'} version ${version}`,
    write: (writer) => {
      writer.writeString(path);
      writer.writeBuffer(data);
      writer.writeInt(version);
    },
  };
}

export function setAcl({ random, model }: OperationSource): Operation {
  const path = model.path();
  const acl = someAcl(random, path);
  const version = someVersion(random);
  return {
    type: OpCode.setACL,
    paths: [path],
    text: `setACL ${show(path)} acl ${showAcl(acl)} version ${version}`,
    write: (writer) => {
      writer.writeString(path);
      writeAcls(writer, acl);
      writer.writeInt(version);
    },
  };
}

/** exists, getData, getChildren or getChildren2, half of them with a watch. */
export function read({ random, model }: OperationSource): Operation {
  const type = random.pick([
    OpCode.exists,
    OpCode.getData,
    OpCode.getChildren,
    OpCode.getChildren2,
  ]);
  const path = random.oneIn(100) ? '' : model.path();
  const watch = random.oneIn(2);
  if (watch) model.noteWatch(path);
  return {
    type,
    paths: [path],
    text: `${opName(type)} ${show(path)}${watch ? ' watch' : ''}`,
    write: (writer) => {
      writer.writeString(path);
      writer.writeBoolean(watch);
    },
  };
}

/** An operation without fields or with a path only. */
export function pathOnly({ random, model }: OperationSource): Operation {
  const type = random.pick([
    OpCode.getACL,
    OpCode.sync,
    OpCode.getAllChildrenNumber,
    OpCode.getEphemerals,
    OpCode.getACL,
  ]);
  let path: string | null = model.path();
  if (type === OpCode.getEphemerals && random.oneIn(2))
    path = random.pick(['/', '', ' / ', '/a', '/acl']);
  return {
    type,
    paths: [path],
    text: `${opName(type)} ${show(path)}`,
    write: (writer) => writer.writeString(path),
  };
}

export function whoAmI(): Operation {
  return { type: OpCode.whoAmI, paths: [], text: 'whoAmI', write: () => {} };
}

export function addWatch({ random, model }: OperationSource): Operation {
  const path = random.oneIn(3) ? model.watchedPath() : model.path();
  model.noteWatch(path);
  const mode = random.oneIn(50) ? 7 : random.pick(Object.values(AddWatchMode));
  return pathAndInt(OpCode.addWatch, path, mode, 'mode');
}

export function removeOrCheckWatches({ random, model }: OperationSource): Operation {
  const type = random.pick([OpCode.checkWatches, OpCode.removeWatches]);
  const path = model.watchedPath();
  const kind = random.oneIn(60) ? 9 : random.pick(Object.values(WatcherType));
  return pathAndInt(type, path, kind, 'kind');
}

export function setWatches({ random, model, zxid }: OperationSource): Operation {
  const type = random.pick([OpCode.setWatches, OpCode.setWatches2]);
  const relativeZxid = random.pick([0, zxid, Math.max(0, zxid - random.below(200))]);
  const lists = (
    type === OpCode.setWatches
      ? (['standard', 'standard', 'standard'] as const)
      : (['standard', 'standard', 'standard', 'persistent', 'recursive'] as const)
  ).map((kind) => {
    const paths: string[] = [];
    for (let i = random.below(4); i > 0; i--) {
      const path = model.path();
      // For Meerkat, a znode without READ has always changed; Java keeps the watch
      // of an unchanged one.
      // Sequential creates of /acl give its ACLs to siblings as well.
      const mayDiffer = kind === 'standard' && path.startsWith('/acl') && relativeZxid > 0;
      if (!mayDiffer) paths.push(path);
    }
    return paths;
  });
  return {
    type,
    paths: lists.flat(),
    text: `${opName(type)} since ${relativeZxid}: ${lists.map((paths) => `[${paths.map(show).join(' ')}]`).join(' ')}`,
    write: (writer) => {
      writer.writeLongFromDouble(relativeZxid);
      for (const paths of lists) {
        writer.writeInt(paths.length);
        for (const path of paths) writer.writeString(path);
      }
    },
  };
}

/** A multi with several writes. */
export function multi(source: OperationSource): Operation {
  const { random } = source;
  const parts: Operation[] = [];
  for (let i = random.below(6); i >= 0; i--) {
    parts.push(
      random.weighted([
        [5, createInMulti],
        [3, deleteNode],
        [4, setData],
        [3, check],
      ])(source),
    );
  }
  if (random.oneIn(30)) parts.length = 0;
  if (random.oneIn(40)) parts.push(read(source));
  return multiOf(OpCode.multi, parts);
}

/** A multiRead. */
export function multiRead(source: OperationSource): Operation {
  const { random, model } = source;
  const parts: Operation[] = [];
  for (let i = random.below(5); i >= 0; i--) {
    const type = random.pick([OpCode.getData, OpCode.getChildren]);
    const path = model.path();
    // The watch flag is ignored in a multiRead.
    const watch = random.oneIn(2);
    parts.push({
      type,
      paths: [path],
      text: `${opName(type)} ${show(path)}`,
      write: (writer) => {
        writer.writeString(path);
        writer.writeBoolean(watch);
      },
    });
  }
  return multiOf(OpCode.multiRead, parts);
}

export function multiOf(type: number, parts: readonly Operation[]): Operation {
  return {
    type,
    paths: parts.map((part) => part.paths[0] ?? ''),
    text: `${opName(type)}(${parts.map((part) => part.text).join(', ')})`,
    write: (writer) => {
      for (const part of parts) {
        writer.writeInt(part.type);
        writer.writeBoolean(false);
        writer.writeInt(-1);
        part.write(writer);
      }
      writer.writeInt(-1);
      writer.writeBoolean(true);
      writer.writeInt(-1);
    },
  };
}

export function reconfig({ random }: OperationSource): Operation {
  return {
    type: OpCode.reconfig,
    paths: [],
    text: 'reconfig',
    write: (writer) => {
      writer.writeString(random.oneIn(2) ? null : 'server.2=localhost:1:2;3');
      writer.writeString(null);
      writer.writeString(null);
      writer.writeLong(-1, -1);
    },
  };
}

/** A truncated operation, to which all servers reply MARSHALLINGERROR. */
export function truncated(source: OperationSource): Operation {
  const whole = source.random.pick([
    create,
    deleteNode,
    setData,
    setAcl,
    read,
    pathOnly,
    addWatch,
    removeOrCheckWatches,
    setWatches,
    multi,
    multiRead,
    reconfig,
  ])(source);
  const writer = new JuteWriter(128);
  whole.write(writer);
  const bytes = writer.toBytes().slice(0, source.random.below(writer.length));
  return {
    type: whole.type,
    paths: whole.paths,
    text: `the first ${bytes.length} bytes of ${whole.text}`,
    write: (target) => target.writeBytes(bytes, 0, bytes.length),
  };
}

/** Invalid paths as bytes: null, and malformed UTF-8, which Java decodes to U+FFFD. */
const oddTexts: readonly (string | null)[] = [
  null,
  '2fff',
  '2fc0af',
  '2fe28c',
  '2feda0bdedb0b1',
  '2ff09f98',
  '2ff09f9880',
  '2ff8888080',
  '2fe0809f61',
  '2f61ffc3a9',
];

/** A request with an invalid path. */
export function oddText({ random }: OperationSource): Operation {
  const text = random.pick(oddTexts);
  // Java accepts a null path in a few requests, which no client sends.
  const type =
    text === null
      ? random.pick([OpCode.getData, OpCode.getACL, OpCode.getAllChildrenNumber])
      : random.pick([OpCode.getData, OpCode.sync, OpCode.delete, OpCode.setData, OpCode.create]);
  return {
    type,
    paths: [],
    text: `${opName(type)} of the text ${text}`,
    write: (writer) => {
      writer.writeBuffer(text === null ? null : Buffer.from(text, 'hex'));
      if (type === OpCode.getData) writer.writeBoolean(false);
      if (type === OpCode.setData || type === OpCode.create) writer.writeBuffer(null);
      if (type === OpCode.create) writeAcls(writer, openAcl);
      if (type !== OpCode.getData) writer.writeInt(0);
    },
  };
}

/** Creates or changes the quota nodes of `root` like `setquota`. */
export function quota(source: OperationSource): Operation[] {
  const { random } = source;
  const root = random.pick(['/q1', '/q2', '/q2/x']);
  const node = `/zookeeper/quota${root}`;
  const limits = random.oneIn(4)
    ? oddQuota(source)
    : random.pick([
        'count=5,bytes=-1',
        'count=-1,bytes=100',
        'count=-1,bytes=-1=;byteHardLimit=300;countHardLimit=-1',
        'count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=12',
        'count=3,bytes=50=;byteHardLimit=1000;countHardLimit=20',
      ]);
  if (random.oneIn(2)) return [plainSetData(`${node}/zookeeper_limits`, limits)];
  if (random.oneIn(6)) {
    const name = random.pick(['zookeeper_limits', 'zookeeper_stats']);
    return [pathAndInt(OpCode.delete, `${node}/${name}`, -1, 'version')];
  }
  return [
    plainCreate(random.oneIn(10) ? '/zookeeper/quota/zookeeper_limits' : '/zookeeper/quota/q2', ''),
    plainCreate(node, ''),
    plainCreate(`${node}/zookeeper_limits`, limits),
    plainCreate(`${node}/zookeeper_stats`, 'count=0,bytes=0'),
  ];
}

/** A text of a quota with one more piece at any place, which mostly makes it malformed. */
function oddQuota({ random }: OperationSource): string {
  const text = 'count=7,bytes=90';
  const at = random.below(text.length + 1);
  const piece = random.pick([',', ';', '=', '==', '+', '-', ' ', 'x', '9'.repeat(19)]);
  return text.slice(0, at) + piece + text.slice(at);
}

/** Reads the usage of a quota. */
export function readQuota({ random }: OperationSource): Operation {
  const path = `/zookeeper/quota${random.pick(['/q1', '/q2', '/q2/x'])}/${random.pick(['zookeeper_stats', 'zookeeper_limits'])}`;
  return {
    type: OpCode.getData,
    paths: [path],
    text: `getData ${path}`,
    write: (writer) => {
      writer.writeString(path);
      writer.writeBoolean(false);
    },
  };
}

/** A persistent node with the open ACL. */
export function plainCreate(path: string, data: string): Operation {
  const [type, write] = op.create(path, { data });
  return { type, paths: [path], text: `create ${path} '${data}'`, write };
}

function plainSetData(path: string, data: string): Operation {
  const [type, write] = op.setData(path, data);
  return { type, paths: [path], text: `setData ${path} '${data}'`, write };
}

function pathAndInt(type: number, path: string, value: number, what: string): Operation {
  const [, write] = op.onPathWith(type, path, value);
  return { type, paths: [path], text: `${opName(type)} ${show(path)} ${what} ${value}`, write };
}

function createType(random: Draws): number {
  return random.weighted([
    [10, OpCode.create],
    [6, OpCode.create2],
    [2, OpCode.createContainer],
    [3, OpCode.createTTL],
  ]);
}

function createFlags(random: Draws, type: number): number {
  // A createTTL with other flags and without a TTL stops the Java server when it is applied.
  if (random.oneIn(40))
    return random.pick(type === OpCode.createTTL ? [7, -1, 99] : [7, -1, 99, 4, 5, 6, 0]);
  return fittingFlags(random, type);
}

function fittingFlags(random: Draws, type: number): number {
  if (type === OpCode.createContainer) return CreateFlag.container;
  if (type === OpCode.createTTL)
    return random.pick([CreateFlag.persistentWithTtl, CreateFlag.persistentSequentialWithTtl]);
  return random.weighted([
    [8, CreateFlag.persistent],
    [4, CreateFlag.ephemeral],
    [3, CreateFlag.persistentSequential],
    [2, CreateFlag.ephemeralSequential],
  ]);
}

function someData(random: Draws): Uint8Array | null {
  if (random.oneIn(8)) return null;
  if (random.oneIn(8)) return new Uint8Array(0);
  return random.bytes(random.oneIn(30) ? 3_000 : random.below(40));
}

function someVersion(random: Draws): number {
  return random.below(10) < 6
    ? -1
    : random.oneIn(20)
      ? random.pick([-2, 2 ** 31 - 1, -(2 ** 31)])
      : random.below(4);
}

function someAcl(random: Draws, path: string): readonly Acl[] | null {
  if (random.oneIn(25)) return random.pick(invalidAcls);
  return isAclPath(path) && random.oneIn(2) ? random.pick(validAcls) : openAcl;
}

function writeAcls(writer: JuteWriter, acl: readonly Acl[] | null): void {
  writer.writeInt(acl === null ? -1 : acl.length);
  for (const entry of acl ?? []) writeAcl(writer, entry);
}

function showAcl(acl: readonly Acl[] | null): string {
  if (acl === openAcl) return 'open';
  return (
    acl?.map((entry) => `${entry.id.scheme}:${entry.id.id}:${entry.perms}`).join(',') ?? 'null'
  );
}

function show(path: string): string {
  return JSON.stringify(path);
}

function opName(type: number): string {
  return Object.entries(OpCode).find(([, code]) => code === type)?.[0] ?? String(type);
}
