/** The bit for "no security layer", the only one that ZooKeeper has: requests are not wrapped. */
export const noLayer = 1;

/** Offers or chooses `noLayer`: the bits of the layers, then three bytes of buffer size. */
export const noLayerMessage: Uint8Array = Uint8Array.of(noLayer, 0, 0, 0);
