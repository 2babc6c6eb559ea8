import { type ConnectionState, isConnected } from '@meerkat/client';
import type { ShellClient } from '@meerkat/shell';
import type { Target } from '../../../../lookup/target.ts';
import type { AdminServer } from './admin-server.ts';

/** The name of a cluster, and its colour as `#rrggbb`. */
export interface Label {
  readonly name?: string | undefined;
  readonly color?: string | undefined;
}

/** The options of the shell that describe the cluster of `-server`. */
export interface ClusterOptions extends Label {
  readonly adminUrl?: string;
  readonly connection: Target;
}

/** The facts about a cluster that the client protocol does not have. */
export class Cluster {
  readonly #options: ClusterOptions & { readonly connectString: string };
  readonly #onLabel: () => void;
  readonly #labels = new WeakMap<ShellClient, Label>();
  /** The last connection whose server was asked for the label. */
  #asked: ConnectionState | undefined;

  /** @param onLabel called when `labelOf` has a new result */
  constructor(options: ClusterOptions & { readonly connectString: string }, onLabel: () => void) {
    this.#options = options;
    this.#onLabel = onLabel;
  }

  /** Returns the label as far as it is known, and asks the server in the background. */
  labelOf(connectString: string, client: ShellClient | undefined): Label {
    const found = client && this.#labels.get(client);
    if (client !== undefined && found === undefined) void this.#askForLabel(client);
    // After `connect` to other servers, the options would name the wrong cluster.
    const given: Label = connectString === this.#options.connectString ? this.#options : {};
    return { name: given.name ?? found?.name, color: given.color ?? found?.color };
  }

  /** Finds the admin server of a connected client. Returns the reason if there is none. */
  async adminServerOf({ state }: ShellClient): Promise<AdminServer | string> {
    if (!isConnected(state)) return 'The shell is not connected.';
    // The schemas of the API would slow down the start of every script.
    const { findAdminServer } = await import('./admin-server.ts');
    return findAdminServer(state, this.#options.connection, this.#options.adminUrl);
  }

  async #askForLabel(client: ShellClient): Promise<void> {
    if (this.#asked === client.state) return;
    this.#asked = client.state;
    const admin = await this.adminServerOf(client);
    if (typeof admin === 'string') return;
    const { clusterName, clusterColor } = admin.label;
    this.#labels.set(client, { name: clusterName ?? undefined, color: clusterColor ?? undefined });
    this.#onLabel();
  }
}
