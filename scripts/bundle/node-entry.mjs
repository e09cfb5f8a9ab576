// `kavka/testing` consists mostly of the node's code, so both share a bundle. A server never evaluates the rest.
export * from '../../packages/kavka/dist/program.js'

export const loadTesting = () => require('../../packages/kavka/dist/testing/bundle-entry.js')
