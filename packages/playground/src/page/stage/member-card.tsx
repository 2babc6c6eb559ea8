import { Icon } from '@meerkat/console/shared';
import { memberName, zxidText } from '../../recording/names.ts';
import type { Recording } from '../../recording/recording.ts';
import type { MemberState, Phase } from '../../recording/states.ts';
import { t } from '../base/language.ts';
import { pageLimits } from '../base/limits.ts';
import { voteReason } from '../base/message-texts.ts';
import { phaseText, stateOf, stateText } from '../base/state-texts.ts';

/** The content of a member's card: its role, its history or its vote, and its phase. */
export function MemberCard({ member, recording }: { member: MemberState; recording: Recording }) {
  const state = stateOf(member);
  const { vote, phase } = member;
  const isJoining = state === 'looking' && member.leaderId !== null;
  const joining = member.leaderId === member.id ? t('Elected', '已当选') : t('Joining', '加入中');
  return (
    <>
      <span class="node-line">
        <strong>{member.name}</strong>
        <span class="badge">
          {state === 'leading' && <Icon name="leader" />}
          {isJoining ? joining : stateText(state)}
        </span>
      </span>
      <span class="node-line">
        <span>
          epoch <b>{member.epoch}</b>
        </span>
        <span hidden={member.epoch > shortEpochMax}>
          zxid <b class="node-zxid">{zxidText(Math.max(member.durableZxid, member.appliedZxid))}</b>
        </span>
      </span>
      {vote === null || member.isObserver ? (
        <Log member={member} recording={recording} />
      ) : (
        <span class="node-vote">
          {vote.reason === 'self'
            ? t('votes for itself', '投给自己')
            : t(`for ${memberName(vote.leaderId)}: `, `投 ${memberName(vote.leaderId)}：`) +
              voteReason(vote)}
        </span>
      )}
      {phase === null ? (
        <span>{t('Its disk is kept', '磁盘数据仍在')}</span>
      ) : (
        <PhaseBar phase={phase} sync={member.sync} />
      )}
      {member.isDiskFull && (
        <span class="badge critical node-flag">{t('Disk full', '磁盘已满')}</span>
      )}
    </>
  );
}

/** The end of the log. An entry is hollow while it is only on disk, and solid once committed. */
function Log({ member, recording }: { member: MemberState; recording: Recording }) {
  const log = recording.logOf(member, pageLimits.logEntriesMax);
  if (log.length === 0 && member.appliedZxid === 0)
    return <span>{t('No changes yet', '尚无变更')}</span>;
  const fitting = Math.floor(
    logCharacters / Math.max(...log.map(({ zxid }) => zxidText(zxid).length)),
  );
  return (
    <span class="node-log" aria-hidden="true">
      {log.slice(-fitting).map(({ zxid }) => (
        <span key={zxid} class={`entry ${zxid <= member.appliedZxid ? 'solid' : ''}`}>
          {zxidText(zxid)}
        </span>
      ))}
    </span>
  );
}

function PhaseBar({ phase, sync }: { phase: Phase; sync: MemberState['sync'] }) {
  return (
    <span class="node-line">
      <span class="phases">
        {phases.map((one, index) => (
          <i key={one} class={index <= phases.indexOf(phase) ? 'reached' : ''} />
        ))}
        {phaseText(phase)}
      </span>
      <span>{sync}</span>
    </span>
  );
}

const phases: readonly Phase[] = ['election', 'discovery', 'synchronization', 'broadcast'];
/** The characters that fit into the line of the log. */
const logCharacters = 17;
/** Seeds have epochs that leave no room for the zxid. The log below still shows it. */
const shortEpochMax = 99;
