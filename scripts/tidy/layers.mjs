// Declares which package may import which. `npm run tidy` enforces it.

/** The groups that each group may import. A package's folder is its group; the core is directly under `packages/`. */
export const groupImports = {
  core: ['core'],
  features: ['core', 'features'],
  libraries: ['core', 'features', 'libraries'],
}

/** The core packages that assemble the product, with the other groups that they may import. */
export const assemblers = { console: ['features'], node: ['features'], kavka: ['features', 'libraries'] }

/** Splits a path in the repository into its package and the file within it. Returns null outside the packages. */
export function packageAt(path) {
  const match = /^(packages\/(?:(features|libraries)\/)?([^/]+))\/(.*)$/.exec(path)
  return match && { directory: match[1], group: match[2] ?? 'core', name: match[3], file: match[4] }
}

/** The imports of each package: `packages` through their index only, and `outside` from npm. */
export const layers = {
  // packages/
  kernel: { packages: [], outside: ['@exodus/bytes', 'pino', 'prom-client', 'dot-properties'] },
  testkit: { packages: ['kernel'], outside: [] },
  protocol: { packages: ['kernel'], outside: ['@node-rs/crc32', 'snappy', 'lz4-napi', 'hysnappy'] },
  security: { packages: ['kernel'], outside: ['node-forge'] },
  client: { packages: ['kernel', 'protocol', 'security'], outside: [] },
  operations: { packages: ['kernel', 'protocol', 'client'], outside: [] },
  storage: { packages: ['kernel', 'protocol'], outside: ['level'] },
  placement: { packages: ['kernel', 'protocol'], outside: [] },
  controller: { packages: ['kernel', 'placement', 'protocol', 'storage'], outside: [] },
  replication: { packages: ['kernel', 'protocol', 'storage', 'controller'], outside: [] },
  transport: {
    packages: ['kernel', 'protocol', 'security', 'controller', 'replication'],
    outside: ['@grpc/grpc-js', 'protobufjs'],
  },
  network: {
    packages: ['client', 'controller', 'kernel', 'protocol', 'security', 'transport'],
    outside: ['jose', 're2js'],
  },
  coordinator: {
    packages: ['client', 'operations', 'controller', 'kernel', 'protocol', 'replication', 'storage'],
    outside: ['re2js'],
  },
  broker: {
    packages: [
      'client',
      'operations',
      'controller',
      'coordinator',
      'kernel',
      'network',
      'placement',
      'protocol',
      'replication',
      'storage',
      'transport',
    ],
    outside: ['re2js'],
  },
  http: { packages: ['client', 'kernel', 'network', 'protocol'], outside: ['hono', 'zod'] },
  console: {
    packages: [
      'controller',
      'coordinator',
      'client',
      'operations',
      'http',
      'kernel',
      'protocol',
      'records',
      'schema-registry',
      'schemas',
    ],
    outside: ['zod'],
  },
  node: {
    packages: [
      'backup',
      'broker',
      'client',
      'operations',
      'console',
      'http',
      'controller',
      'coordinator',
      'kernel',
      'lineage',
      'link',
      'network',
      'object-store',
      'protocol',
      'records',
      'replication',
      'rest-proxy',
      'schema-registry',
      'schemas',
      'security',
      'storage',
      'tiering',
      'transport',
    ],
    outside: [],
  },
  tools: { packages: ['kernel', 'placement', 'protocol', 'client', 'operations'], outside: [] },
  kavka: {
    packages: [
      'chaos',
      'kernel',
      'protocol',
      'security',
      'client',
      'operations',
      'coordinator',
      'network',
      'node',
      'object-store',
      'records',
      'schemas',
      'testkit',
      'tiering',
    ],
    outside: ['commander', 'pino', 'yaml'],
  },

  // packages/features/
  'object-store': { packages: ['kernel'], outside: ['aws4', '@aws-sdk/credential-provider-node'] },
  lineage: { packages: ['kernel', 'protocol', 'storage', 'controller', 'replication'], outside: [] },
  tiering: { packages: ['kernel', 'protocol', 'storage', 'controller', 'replication'], outside: [] },
  backup: {
    packages: ['kernel', 'protocol', 'storage', 'controller', 'replication', 'lineage', 'tiering'],
    outside: [],
  },
  link: {
    packages: ['kernel', 'protocol', 'client', 'operations', 'controller', 'replication', 'lineage'],
    outside: ['re2js'],
  },
  schemas: { packages: ['kernel'], outside: ['diff', 're2js'] },
  records: { packages: ['client', 'kernel', 'protocol', 'schemas'], outside: [] },
  'schema-registry': { packages: ['client', 'http', 'kernel', 'protocol', 'schemas'], outside: ['async-mutex', 'zod'] },
  'rest-proxy': {
    packages: ['client', 'http', 'kernel', 'protocol', 'records', 'schema-registry', 'schemas'],
    outside: ['async-mutex', 're2js', 'zod'],
  },

  // packages/libraries/
  'client-api': { packages: ['kernel', 'protocol', 'client'], outside: [] },
  streams: { packages: ['kernel', 'protocol', 'client', 'client-api', 'schemas'], outside: ['level', 'prom-client'] },
  chaos: { packages: ['kernel', 'protocol', 'client', 'operations', 'coordinator'], outside: ['ws'] },
}

/** What tests may import besides. */
export const testImports = {
  packages: ['testkit'],
  outside: ['protobufjs', 'fast-check', '@jest/globals', 'jest', 'zod'],
}
