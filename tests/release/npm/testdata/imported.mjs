export * as client from '@meerkat/client';
export * as telemetry from '@meerkat/client/opentelemetry';
export * as recipes from '@meerkat/client/recipes';
export * as testing from '@meerkat/testing';
