/**
 * The claim of a member about its files, as JSON at the end of its votes and of its FOLLOWERINFO or
 * OBSERVERINFO. ZooKeeper neither reads nor sends it.
 */
import type { JuteReader, JuteWriter } from '@meerkat/protocol';
import { type HistoryIdentity, identityIn, parseFields } from '../../storage/files/history-id.ts';

export interface HistoryClaim extends HistoryIdentity {
  /**
   * `empty`: a new database. `none`: no database, or one that is not trusted. `identified`: data
   * with a final id, or that the member has served from at its address. `unidentified`: the rest.
   */
  readonly files: keyof typeof fileTexts;
  /** The last epoch of the files. */
  readonly epoch: number;
  /** The last epoch that this very member has entered with them; 0 for none. */
  readonly ownEpoch: number;
  /** Whether an operator has decided that the ensemble may continue from this member's data. */
  readonly acceptsLoss: boolean;
}

/** The JSON object of a claim, which has not been validated. */
export type ClaimFields = Readonly<Record<string, unknown>>;

/** Parses the claim of a vote. Returns no fields when it has none, or it is no JSON object. */
export function parseClaimFields(text: string | undefined): ClaimFields {
  return (text === undefined ? null : parseFields(text)) ?? {};
}

/** Returns null unless the fields are a valid claim. */
export function claimIn(fields: ClaimFields): HistoryClaim | null {
  const identity = identityIn(fields);
  const { epoch, ownEpoch, acceptsLoss } = fields;
  const files = fileKinds.find((kind) => fileTexts[kind] === fields.files);
  if (identity === null || files === undefined) return null;
  if (typeof epoch !== 'number' || typeof ownEpoch !== 'number') return null;
  return Object.assign(identity, { files, epoch, ownEpoch, acceptsLoss: acceptsLoss === true });
}

export function formatClaim(fields: HistoryClaim): string {
  return JSON.stringify({ ...fields, files: fileTexts[fields.files] });
}

/**
 * Appends a claim to a packet.
 *
 * @param isPadded whether spaces make it longer than an Ethernet frame, so that a wrong MTU shows
 */
export function writeClaimFields(
  writer: JuteWriter,
  fields: HistoryClaim,
  isPadded: boolean,
): void {
  writer.writeInt(marker);
  writer.writeString(formatClaim(fields).padEnd(isPadded ? ethernetFrameBytes : 0));
}

/** Reads the rest of a packet. Returns no fields unless it starts with a claim. */
export function readClaimFields(reader: JuteReader): ClaimFields {
  if (reader.remaining < 8 || reader.readInt() !== marker) return {};
  const length = reader.readInt();
  if (length < 0 || length > reader.remaining) return {};
  reader.position -= 4;
  return parseClaimFields(reader.readString());
}

const ethernetFrameBytes = 1500;
/** The kinds of files, as the JSON spells them. */
const fileTexts = { empty: 'empty', none: 'none', identified: 'marked', unidentified: 'unmarked' };
const fileKinds = Object.keys(fileTexts) as HistoryClaim['files'][];
/** `hid1` in ASCII. Distinguishes a claim from fields that ZooKeeper may add. */
const marker = 0x68696431;
