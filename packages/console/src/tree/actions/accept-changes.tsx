import { useState } from 'preact/hooks';
import { Switch } from '../../widgets/buttons.tsx';

/**
 * The way on for a subtree that is in use: a switch that appears once the server has offered it.
 *
 * @returns the value of the parameter `acceptChanges`, and the switch
 */
export function useAcceptChanges(label: string, isOffered: boolean | undefined) {
  const [isOn, setOn] = useState(false);
  const control = (isOffered || isOn) && <Switch label={label} isOn={isOn} onChange={setOn} />;
  return [isOn, control] as const;
}
