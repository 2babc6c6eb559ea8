/** Writes the folder of a running ensemble from the files of one member. */

import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { NoAuthError } from '@meerkat/client';
import { formatQuorumConfig } from '@meerkat/engine';
import type { ServerConfig } from '@meerkat/server';
import { escapeValue, readConfigurationFile } from '@meerkat/server/offline';
import { openPortRisk } from '../admin/reach-hints.ts';
import type { Change } from '../base/change.ts';
import {
  adminUrlKey,
  authFileKey,
  pathKeys,
  readClientFile,
  serverKey,
} from '../lookup/client-file.ts';
import { jaasKey, kerberosConfigKey } from '../lookup/sasl-properties.ts';
import { Target } from '../lookup/target.ts';
import { readAsMember } from '../machine/member-owner.ts';
import { serviceOf } from '../machine/service.ts';
import { environmentPath, type Service, usualAccount } from '../machine/unit-properties.ts';
import { type AccessSettings, accessOf, openReconfigText, plainKey } from './access-settings.ts';
import { accountName, formatAccount } from './account-file.ts';
import { changeSettings } from './change-ensemble.ts';
import { addressesOf, addressLines, clientProperties } from './client-properties.ts';
import { EnsembleRecord } from './ensemble-record.ts';
import { requireCopyableJaas } from './foreign-jaas.ts';
import { InitError, reasonOf } from './init-error.ts';
import { type InitFolder, writePrivateFile } from './init-folder.ts';
import {
  isLoopback,
  type Manifest,
  type Member,
  memberOfLine,
  superuser,
  withNewKeys,
} from './manifest.ts';
import { type MemberModel, modelIn, writeMemberDirectory } from './member-files.ts';
import { keysIn } from './removed-members.ts';
import { parseSettings, readSettings, type Setting, settingOf, valuesOf } from './settings-file.ts';
import {
  fitsFile,
  optionLines,
  readSettingsInForce,
  type ServerStart,
} from './settings-in-force.ts';
import { revised, writeRevision } from './settings-record.ts';
import { updateFolder } from './update-folder.ts';
import { writeInstructions } from './user-files.ts';
import { hasWildcard, listenOnAllKey, wildcardRemedy, withKnownHost } from './wildcard-hosts.ts';

/** The changes that the members get with their next `meerkat set-up`. */
export interface Adoption {
  readonly manifest: Manifest;
  /** Whether the ensemble has the authorities of `meerkat init`. */
  readonly hasAuthorities: boolean;
  /** The keys that the folder has added or changed. */
  readonly addedKeys: readonly string[];
  /** Sentences about the options of the service, and about the keys that it has left off. */
  readonly notes: readonly string[];
}

/**
 * @param file the zoo.cfg of a member on this machine
 * @param clientConfiguration the identity of a superuser; default: the file beside zoo.cfg
 * @param service the one that starts with that file
 * @throws InitError
 */
export async function adoptEnsemble(
  folder: InitFolder,
  file: string,
  clientConfiguration: string | undefined,
  change: Change,
  service: Service | null = serviceOf(file),
): Promise<Adoption> {
  if (folder.hasManifest) {
    throw new InitError(
      `Cannot adopt the ensemble: ${folder.path} has one already. Update it with \`meerkat folder update\`, or use another --folder`,
    );
  }
  await requireOptions();
  const connection = new Target({ clientConfiguration }, { memberFile: file });
  const beside = (name: string): string => join(dirname(file), name);
  const hasAuthorities = ['tools.pem', 'members-ca.pem'].map(beside).every(existsSync);
  const start = { options: new Map<string, string>(), workingDirectory: '.', ...service, file };
  const asMember = <T>(read: () => T): T => readAsMember(file, read);
  const [inFile, inForce] = asMember(() => [readSettings(file), readSettingsInForce(start)]);
  const [options, dataDir] = [Object.fromEntries(start.options), valuesOf(inForce).get('dataDir')];
  const { config } = asMember(() => readConfigurationFile(resolve(file), {}, options, dataDir));
  requireSignIn(config, connection);
  const listed = await membersOf(config, hasAuthorities, connection);
  // Without a record, the members are those of `meerkat init`, whose keys share their tag.
  const tag = hasAuthorities
    ? asMember(() => keysIn(beside('tools.pem')))?.split('-')[1]
    : undefined;
  const members = tag === undefined ? listed : withNewKeys(listed, tag);
  const found = asMember(() => modelIn(file, hasAuthorities ? inFile : inForce));
  const properties = hasAuthorities ? [] : propertiesOf(connection);
  const identity = hasAuthorities
    ? asMember(() => toolsIdentity(beside))
    : identityOf(connection, properties);
  const access = accessOf(valuesOf(inForce));
  const added = hasAuthorities ? [] : missingSettings(inForce, config, identity, connection);
  const hasSuperuser = !added.some(({ key }) => key === superDigestKey);
  if (!hasAuthorities) addProperties(identity, properties, members);
  const files = new Map([...found.files, ...(hasAuthorities ? [] : identity)]);
  if (service !== null && !isDeepStrictEqual(service.account, usualAccount))
    files.set(accountName, formatAccount(service.account));
  const model: MemberModel = { settings: [...found.settings, ...groupsOf(config)], files };
  const write = async (record: EnsembleRecord | null): Promise<Manifest> => {
    const stored = (await record?.manifest())?.manifest;
    const rotation = existsSync(folder.authority()) ? (stored?.rotation ?? null) : null;
    const manifest: Manifest = { members, users: [], ...stored, rotation };
    change.mark();
    if (change.isDryRun) return manifest;
    await writeFiles(folder, manifest, model, record);
    await changeSettings(folder, added);
    if (record !== null) await updateFolder(folder, record, change);
    return folder.readManifest();
  };
  for (const [name, bytes] of change.isDryRun ? [] : identity)
    await writePrivateFile(folder.user(superuser, name), bytes);
  const signIn = () => (change.isDryRun ? connection.clientOptions() : folder.connectOptions());
  const { server } = addressesOf(members, superuser);
  const manifest = !hasSuperuser
    ? await write(null)
    : await EnsembleRecord.use(server, signIn(), write).catch(async (error) => {
        await rm(folder.manifestPath, { force: true });
        throw error instanceof InitError ? error : notRecorded(error, file);
      });
  const own = folder.member(config.replica.serverId, 'zoo.cfg');
  const written = change.isDryRun ? model.settings : readSettings(own);
  const notes = [
    ...notesOnOptions(start, inFile, written),
    ...notesOn(access),
    ...notesOnAdminPort(config, members),
  ];
  return { manifest, hasAuthorities, addedKeys: added.map(({ key }) => key), notes };
}

async function writeFiles(
  folder: InitFolder,
  manifest: Manifest,
  model: MemberModel,
  record: EnsembleRecord | null,
): Promise<void> {
  const { members } = manifest;
  await folder.protect();
  for (const member of members) {
    const recorded = (await record?.settings(member.id)) ?? null;
    const settings = await writeMemberDirectory(folder, member, members, model, recorded);
    if (recorded === null) await writeRevision(folder.member(member.id), revised(null, settings));
  }
  if (!members[0]?.adopted) {
    const stores = { 'keyStore.location': 'client.pem', 'trustStore.location': 'ca.pem' };
    const properties = clientProperties(addressesOf(members, superuser), stores);
    await writePrivateFile(folder.user(superuser, 'client.properties'), properties);
    await writeInstructions(folder, superuser, manifest);
  }
  await folder.writeManifest(manifest);
}

/** Without that file, the folder would silently lack the options and the user of the service. */
async function requireOptions(): Promise<void> {
  await readFile(environmentPath).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') return;
    throw new InitError(
      `Cannot adopt the ensemble: this user may not read ${environmentPath}. Run it with sudo`,
    );
  });
}

/** The password of a new superuser would not get the commands past a required SASL. */
function requireSignIn({ file, replica }: ServerConfig, connection: Target): void {
  if (replica.access.requiredSchemes.join() !== 'sasl' || connection.clientOptions().sasl) return;
  throw new InitError(
    `Cannot adopt the ensemble of ${file}: its clients need SASL. Pass --client-configuration with a file in which java.security.auth.login.config names a JAAS file with a section Client`,
  );
}

/** The files of a member have the configuration in force. */
async function membersOf(
  { file, replica, listener, admin }: ServerConfig,
  hasAuthorities: boolean,
  connection: Target,
): Promise<Member[]> {
  const refusal = (why: string) => new InitError(`Cannot adopt the ensemble of ${file}: ${why}`);
  if (replica.ensemble === null) throw refusal('it is a standalone server, and needs no folder');
  const isSecure = hasAuthorities || connection.tls !== undefined;
  const clientPort = (isSecure ? listener.secure?.port : null) ?? listener.port;
  if (clientPort === null) {
    throw refusal('its clients need TLS. Name the file of a superuser with --client-configuration');
  }
  const like = {
    clientPort,
    adminPort: admin.port ?? 8080,
    ...(!hasAuthorities && { adopted: isSecure ? ('tls' as const) : ('plain' as const) }),
  };
  const lines = [...replica.ensemble.members.members.values()];
  const named = lines.flatMap((line) => memberOfLine(line, like) ?? []);
  const members = lines.map(async (own) => {
    const line = hasWildcard(own)
      ? await withKnownHost(own, named, connection.clientOptions())
      : own;
    const member = memberOfLine(line, like);
    if (member !== null) return member;
    throw refusal(
      hasWildcard(line)
        ? `server.${line.id} has the address ${line.addresses[0]?.host}, and no other member tells its host. ${wildcardRemedy('its file')}`
        : `server.${line.id} needs an id up to 255, and one address under which the others know it`,
    );
  });
  return Promise.all(members);
}

/** The lines of a hierarchical quorum. */
function groupsOf({ replica: { ensemble } }: ServerConfig): Setting[] {
  const lines = parseSettings(ensemble === null ? '' : formatQuorumConfig(ensemble.members));
  return lines.filter(({ key }) => /^(group|weight)\./.test(key));
}

/** The key of a member's tools is that of the superuser. */
function toolsIdentity(beside: (name: string) => string): Map<string, Uint8Array> {
  return new Map([
    ['client.pem', readFileSync(beside('tools.pem'))],
    ['ca.pem', readFileSync(beside('clients-ca.pem'))],
  ]);
}

type Properties = readonly (readonly [string, string])[];

/** Returns the files that the operator signs in with, by their names. */
function identityOf(connection: Target, properties: Properties): Map<string, Uint8Array> {
  const { auth } = connection;
  const read = (path: string): Uint8Array => connection.files.read(path, () => readFileSync(path));
  const paths = properties.flatMap(([key, value]) =>
    pathKeys.test(key) && key !== authFileKey && value !== '' ? value : [],
  );
  const files = new Map(paths.map((path) => [basename(path), read(path)]));
  if (auth !== undefined) files.set(authName, Buffer.from(`${auth}\n`));
  const jaas = new Map(properties).get(jaasKey) ?? '';
  const [bytes, owner] = [files.get(basename(jaas)), connection.files.userFor(jaas)];
  if (bytes !== undefined && owner !== null) {
    requireCopyableJaas(jaas, bytes, owner);
    // This refuses the tickets of root for a service that the owner has named.
    connection.clientOptions();
  }
  return files;
}

/** The copy belongs to root, so it must not bring a Kerberos configuration of another account. */
function propertiesOf({ file, files }: Target): Properties {
  return [...(file === undefined ? [] : readClientFile(file))].filter(
    ([key, value]) => key !== kerberosConfigKey || !files.isForeign(value),
  );
}

function addProperties(
  identity: Map<string, Uint8Array>,
  properties: Properties,
  members: readonly Member[],
): void {
  const lines = properties
    .filter(([key]) => ![serverKey, adminUrlKey, authFileKey].includes(key))
    .map(([key, value]) => `${key}=${escapeValue(pathKeys.test(key) ? basename(value) : value)}\n`);
  const auth = identity.has(authName) ? `${authFileKey}=${authName}\n` : '';
  const text = `${addressLines(addressesOf(members, superuser))}${auth}${lines.join('')}`;
  identity.set('client.properties', Buffer.from(text));
}

/**
 * Returns the settings that the commands need, as far as they give no right to others than the
 * superuser. A new one gets into `identity`.
 */
function missingSettings(
  settings: readonly Setting[],
  { replica }: ServerConfig,
  identity: Map<string, Uint8Array>,
  { auth }: Target,
): Setting[] {
  const values = new Map([...valuesOf(settings)].map(([key, value]) => [plainKey(key), value]));
  const wanted = new Map<string, string>();
  if (!accessOf(values).skipsAcls) wanted.set('reconfigEnabled', 'true');
  const own = replica.ensemble?.members.members.get(replica.serverId);
  if (own !== undefined && hasWildcard(own)) wanted.set(listenOnAllKey, 'true');
  if (!values.has('db.autocreate')) wanted.set('db.autocreate', 'false');
  if (
    auth === undefined &&
    ![...values.keys()].some((key) => /superDigest$|superUser$/.test(key))
  ) {
    const credential = `super:${randomBytes(24).toString('hex')}`;
    const algorithm = (
      values.get('DigestAuthenticationProvider.digestAlg') ?? 'SHA1'
    ).toLowerCase();
    wanted.set(
      superDigestKey,
      `super:${createHash(algorithm).update(credential).digest('base64')}`,
    );
    identity.set(authName, Buffer.from(`digest ${credential}\n`));
  }
  const spelt = (key: string) => settings.find((each) => plainKey(each.key) === key)?.key ?? key;
  return [...wanted].flatMap(([key, value]) =>
    values.get(key) === value ? [] : settingOf(spelt(key), value),
  );
}

/** @param written the member's zoo.cfg in the folder, which may be that of the record */
function* notesOnOptions(
  { options }: ServerStart,
  inFile: readonly Setting[],
  written: readonly Setting[],
): Generator<string> {
  const keysBeside = (settings: readonly Setting[]) =>
    optionLines(options, settings).map(({ key }) => key);
  const missing = [...keysBeside(written), ...[...options.keys()].filter((key) => !fitsFile(key))];
  const taken = keysBeside(inFile).filter((key) => !missing.includes(key));
  if (taken.length > 0)
    yield `Its zoo.cfg files have these options of the service: ${taken.join(', ')}.`;
  if (missing.length > 0) {
    yield `It lacks these options of the service: ${missing.join(', ')}. Put them into MEERKAT_OPTS on each new machine.`;
  }
}

function* notesOn({
  skipsAcls,
  allowsReconfig,
  hasAdminServer,
}: AccessSettings): Generator<string> {
  if (skipsAcls && !allowsReconfig) {
    yield `reconfigEnabled stays off: ${openReconfigText}. To use meerkat member, first remove skipACL, and then add that key.`;
  }
  if (!hasAdminServer) {
    yield 'The admin server stays off, so there is no status and no permit. Run systemctl stop meerkat before each set-up, on one machine at a time.';
  }
}

/** The `client.properties` of the folder name the admin servers by the hosts of the members. */
function* notesOnAdminPort({ admin }: ServerConfig, members: readonly Member[]): Generator<string> {
  if (admin.enabled === false || members.every(({ host }) => isLoopback(host))) return;
  const keys = [
    ...(admin.host === null && admin.enabled === null ? ['admin.enableServer=true'] : []),
    ...(admin.host !== null && isLoopback(admin.host) ? ['admin.serverAddress=0.0.0.0'] : []),
    ...(admin.options.openTo === 'loopback' ? ['admin.openTo=all'] : []),
  ];
  if (keys.length === 0) return;
  yield `The admin servers in its client.properties answer only their own machines, so run status, sessions, locks, history and undo on a member. To open them, set ${keys.join(' and ')} in each zoo.cfg of the folder before the set-up. ${openPortRisk}`;
}

function notRecorded(error: unknown, file: string): InitError {
  return new InitError(
    error instanceof NoAuthError
      ? `Cannot adopt the ensemble: that needs its superuser. Set MEERKAT_AUTH='digest user:password', or pass --client-configuration. If the password is lost, remove the key superDigest from ${file} and the options of the service, and unset MEERKAT_AUTH: the folder then gets a new superuser`
      : `Cannot adopt the ensemble: ${reasonOf(error)}. Start its members, and run the command again`,
    { cause: error },
  );
}

const superDigestKey = 'DigestAuthenticationProvider.superDigest';
const authName = 'superuser.auth';
