/** Most commands use none of these modules. Loading them all takes longer than a request to a cluster. */
const LAZY =
  /^(node:(child_process|crypto|http|https|readline\/promises|tls|tty|util|zlib)|@node-rs\/crc32|lz4-napi|snappy)$/

/**
 * Loads a module when one of its exports is first read. The proxy is the prototype, because esbuild copies the own
 * properties of an imported module. Other libraries may enumerate the exports, so they get the real module.
 */
export const lazyModules = {
  name: 'lazy-modules',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: LAZY }, ({ path, importer, namespace }) => {
      if (namespace === 'lazy') return { path, external: true }
      return /node_modules[\\/](?!commander)/.test(importer) ? undefined : { path, namespace: 'lazy' }
    })
    onLoad({ filter: /./, namespace: 'lazy' }, ({ path }) => ({
      contents: `let loaded
        const get = (_, name) => (loaded ??= require(${JSON.stringify(path)}))[name]
        module.exports = Object.create(new Proxy({}, { get }))`,
    }))
  },
}
