/** The Jest configuration of `npm run test:long`. It leaves the path patterns to the command's arguments. */
import config from '../../jest.config.mjs'

export default {
  ...config,
  rootDir: '../..',
  testMatch: config.testMatch.map((pattern) => pattern.replace('*.test.ts', '*.long.test.ts')),
  testPathIgnorePatterns: ['/node_modules/', '/dist/'],
}
