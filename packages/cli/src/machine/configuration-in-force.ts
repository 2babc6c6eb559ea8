import {
  type LoadedConfiguration,
  propertiesOfImage,
  readConfigurationFile,
} from '@meerkat/server/offline';
import { readAsMember } from './member-owner.ts';
import { serviceOf } from './service.ts';

/** Reads a zoo.cfg, with the options `-D` of the image, or of the service that starts with it. */
export function readConfigurationInForce(file: string): LoadedConfiguration {
  const options = Object.fromEntries(serviceOf(file)?.options ?? []);
  return readAsMember(file, () =>
    readConfigurationFile(file, process.env, {
      ...propertiesOfImage(process.env, file),
      ...options,
    }),
  );
}
