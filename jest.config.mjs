/** These packages have only ES modules, which Jest's own loader does not take. */
const ES_MODULES = '@exodus/bytes|commander|fast-check|hono|hysnappy|jose|pure-rand'

/** Unit tests run from source across packages. Scenarios start the built command: `npm test` builds it first. */
export default {
  // Jest would leave a core to the editor, which is half of a small machine.
  maxWorkers: '100%',
  // scripts/test-world/worker-exit.cjs reports a leak after 500 ms. This limit only ends a worker that is stuck.
  workerGracefulExitTimeout: 10_000,
  testEnvironment: '<rootDir>/scripts/test-world/environment.cjs',
  runtime: '<rootDir>/scripts/test-world/runtime.cjs',
  testSequencer: '<rootDir>/scripts/slowest-tests-first.cjs',
  testMatch: ['<rootDir>/packages/{*,features/*,libraries/*}/src/**/*.test.ts', '<rootDir>/test-cluster/**/*.test.ts'],
  // `npm run test:long` runs the long tests.
  testPathIgnorePatterns: ['/node_modules/', '/dist/', '\\.long\\.test\\.ts$'],
  modulePathIgnorePatterns: ['<rootDir>/.cache/', '/dist/'],
  transformIgnorePatterns: [`/node_modules/(?!(${ES_MODULES})/)`],
  setupFilesAfterEnv: ['<rootDir>/packages/testkit/src/secrets/watched-commands.ts'],
  transform: {
    [`(\\.ts|/(${ES_MODULES})/.+\\.js)$`]: [
      '@swc/jest',
      { jsc: { target: 'esnext', parser: { syntax: 'typescript' } }, module: { type: 'commonjs' } },
    ],
  },
  testEnvironmentOptions: { customExportConditions: ['@kavka/source', 'node', 'node-addons', 'require', 'default'] },
}
