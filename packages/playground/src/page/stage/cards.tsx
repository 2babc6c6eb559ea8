import { useStore } from '@meerkat/console/shared';
import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { memberIdOf, type NodeName } from '../../recording/names.ts';
import type { Recording } from '../../recording/recording.ts';
import type { MemberState } from '../../recording/states.ts';
import { language } from '../base/language.ts';
import type { Frame } from '../base/playback.ts';
import { describeReport, resourceTitle } from '../base/program-texts.ts';
import { stateOf, stateTones } from '../base/state-texts.ts';
import { selectedClient, selectedMember } from '../base/view.ts';
import { ClientCard, clientTone } from './client-card.tsx';
import { styleOf } from './geometry.ts';
import type { Layout } from './layout.ts';
import { MemberCard } from './member-card.tsx';
import type { OnMenu } from './menu-target.ts';

interface Surroundings {
  layout: Layout;
  onMenu: OnMenu | undefined;
}

/** The cards of members, clients, and the resources that clients use. */
export function Cards({ frame, ...around }: Surroundings & { frame: Frame }) {
  const { moment, recording } = frame;
  const { layout } = around;
  return (
    <>
      {moment.members.map((member) => (
        <Member key={member.name} member={member} recording={recording} {...around} />
      ))}
      {moment.clients.map((client) => {
        const { name, status } = client;
        return (
          <Card
            key={name}
            name={name}
            state={status}
            look={`client ${clientTone(client)}`}
            {...around}
          >
            <ClientCard client={client} moment={moment} />
          </Card>
        );
      })}
      {[...moment.resources].map(([name, report]) => {
        const box = layout.boxes.get(name);
        const note = describeReport(report);
        return (
          <p key={name} class="node resource neutral" style={box && styleOf(box)}>
            <strong>{resourceTitle(name)}</strong>
            <span class={`node-note ${note?.tone}`}>{note?.text}</span>
          </p>
        );
      })}
    </>
  );
}

/** Is rendered again only when its member has changed. */
function Member({
  member,
  recording,
  ...around
}: Surroundings & { member: MemberState; recording: Recording }) {
  const state = stateOf(member);
  const isChosen = useStore(selectedMember) === member.id;
  const look = `member ${stateTones[state]} ${isChosen ? 'chosen' : ''}`;
  return useMemo(
    () => (
      <Card name={member.name} state={state} look={look} {...around}>
        <MemberCard member={member} recording={recording} />
      </Card>
    ),
    [member, recording, around.layout, around.onMenu, look, language.value],
  );
}

/** A click selects the node for the panels, and opens its menu. */
function Card(
  props: Surroundings & {
    name: NodeName;
    state: string;
    look: string;
    children: ComponentChildren;
  },
) {
  const { name, onMenu } = props;
  const box = props.layout.boxes.get(name);
  const choose = (card: HTMLElement) => {
    const id = memberIdOf(name);
    if (id === null) selectedClient.set(name);
    else selectedMember.set(id);
    onMenu?.({ node: name, anchor: card.getBoundingClientRect() });
  };
  return (
    <button
      type="button"
      class={`node ${props.look}`}
      style={box && styleOf(box)}
      data-node={name}
      data-state={props.state}
      aria-haspopup={onMenu && 'dialog'}
      onClick={(event) => choose(event.currentTarget)}
    >
      {props.children}
    </button>
  );
}
