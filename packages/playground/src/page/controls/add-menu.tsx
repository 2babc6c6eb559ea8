import type { Action } from '../../recording/actions.ts';
import { limits } from '../../recording/limits.ts';
import type { WorldState } from '../../recording/world-state.ts';
import { t } from '../base/language.ts';
import { programTitles } from '../base/program-texts.ts';
import { MenuItem } from './menu.tsx';

/** The commands that add a member or a client. */
export function AddItems({ state, act }: { state: WorldState; act: (action: Action) => void }) {
  const { membersMax, clientsMax } = limits;
  const member = (isObserver: boolean) => ({
    disabled: state.members.length >= membersMax,
    onClick: () => act({ type: 'addMember', isObserver }),
  });
  return (
    <>
      <fieldset>
        <legend>{t(`A member, up to ${membersMax}`, `成员，最多 ${membersMax} 个`)}</legend>
        <MenuItem
          icon="member"
          text={t('Voter', '投票成员')}
          note={t('counts for the majority', '计入过半票数')}
          {...member(false)}
        />
        <MenuItem
          icon="eye"
          text="Observer"
          note={t('has a copy, but no vote', '有副本，不投票')}
          {...member(true)}
        />
      </fieldset>
      <fieldset>
        <legend>{t(`A client, up to ${clientsMax}`, `客户端，最多 ${clientsMax} 个`)}</legend>
        {Object.entries(programTitles()).map(([program, title]) => (
          <MenuItem
            key={program}
            icon="clients"
            text={title}
            disabled={state.clients.length >= clientsMax}
            onClick={() => act({ type: 'addClient', node: freeName(state, program), program })}
          />
        ))}
      </fieldset>
    </>
  );
}

function freeName({ clients }: WorldState, program: string): string {
  const taken = new Set(clients.map(({ name }) => name));
  let number = 1;
  while (taken.has(`${program}${number}`)) number++;
  return `${program}${number}`;
}
