import { backupEnvironmentPath, environmentPath } from './unit-properties.ts';

/** The first line of the files that `set-up` writes for systemd. */
export const heading = '# Written by meerkat set-up. Change it with: systemctl edit meerkat';

/** The lines of `deploy/systemd/meerkat.service`, which has the reasons, with another command. */
export function unitText(command: readonly string[]): string {
  return `${heading}
[Unit]
Description=Meerkat, a ZooKeeper server
Documentation=https://zookeeper.apache.org/
Wants=network-online.target
After=network-online.target
Conflicts=zookeeper.service
After=zookeeper.service
StartLimitIntervalSec=0

[Service]
Type=simple
User=zookeeper
Group=zookeeper
Environment=ZOOCFG=/etc/meerkat/zoo.cfg
EnvironmentFile=-${environmentPath}
EnvironmentFile=-${backupEnvironmentPath}
ExecStart=${command.map(unitWord).join(' ').replace(/\$/g, '$&$&')} server $MEERKAT_OPTS \${ZOOCFG}
KillSignal=SIGTERM
TimeoutStopSec=65
Restart=always
RestartSec=2
OOMPolicy=continue
LimitNOFILE=65536
StateDirectory=meerkat
StateDirectoryMode=0750
NoNewPrivileges=yes
ProtectHome=yes
ProtectSystem=full
ReadWritePaths=-/etc/meerkat -/etc/zookeeper

[Install]
WantedBy=multi-user.target
`;
}

/** Quotes a path as systemd.syntax(7) asks. `%` is doubled; in a command, `$` needs that too. */
export function unitWord(path: string): string {
  return /^[\w/@.+-]+$/.test(path) ? path : JSON.stringify(path).replaceAll('%', '%%');
}
