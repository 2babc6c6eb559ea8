// Installs and builds everything that `meerkat playground` needs, if necessary.
import { buildPlaygroundWhenNeeded, installWhenNeeded } from '../shared/set-up.mjs';

installWhenNeeded();
buildPlaygroundWhenNeeded();
