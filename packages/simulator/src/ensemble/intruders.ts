import { passwordBytes, writePublicPassword } from '@meerkat/engine';
import {
  demand,
  ProcessClock,
  ScriptedClient,
  type ScriptedConnection,
  type SeededRandom,
} from '@meerkat/world';
import { ClusterConnection } from '../members/cluster-connection.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { EnsembleWorld } from './ensemble-world.ts';

/**
 * Tries to resume every session with its id but without its password. Unless a member runs
 * ZooKeeper, it also tries the password that follows from the id. Call it while the ensemble is
 * idle: the clients of these sessions must keep their connections.
 * @throws Violation when a session is resumed
 */
export function checkPasswords(world: EnsembleWorld, random: SeededRandom): void {
  const { clock, fabric, tickTimeMs } = world;
  const network = fabric.networkOf('intruder', new ProcessClock(clock));
  const members = world.members.filter(({ isServing }) => isServing);
  const isSecret = world.members.every(({ isJava }) => !isJava);
  const attempts = world.clients
    .filter(({ isConnected }) => isConnected)
    .flatMap(({ record }) => {
      const { host } = members[random.below(members.length)] as EnsembleMember;
      const connect = (): ScriptedConnection => new ClusterConnection(network, host);
      const advance = (ms: number): void => world.runFor(ms);
      const id = BigInt(record.name);
      const sessionIdHi = Number(BigInt.asIntN(32, id >> 32n));
      const sessionIdLo = Number(BigInt.asIntN(32, id));
      const guessed = Uint8Array.from({ length: random.below(17) }, () => random.below(256));
      const computed = new Uint8Array(passwordBytes);
      writePublicPassword(sessionIdHi, sessionIdLo, computed, 0);
      return (isSecret ? [guessed, computed] : [guessed]).map((passwd) => {
        const intruder = new ScriptedClient({ connect, settle: () => {}, advance });
        const session = { protocolVersion: 0, timeOut: 0, sessionIdHi, sessionIdLo, passwd };
        intruder.sendHandshake({ session: { ...session, readOnly: false } });
        return { intruder, host, name: record.name };
      });
    });
  world.runFor(tickTimeMs);
  for (const { intruder, host, name } of attempts) {
    const isRefused = intruder.isClosed && (intruder.session?.timeOut ?? 0) === 0;
    demand(isRefused, 'a session is resumed only with its password', () => {
      return `${host} resumes ${name} with a wrong password`;
    });
  }
  network.crash();
}
