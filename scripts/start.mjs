// `npm start [-- --secure]`: installs and builds what is missing, then runs the three nodes of deploy/local until
// Ctrl-C.
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { build, ensureInstalled, root } from './toolchain.mjs'

ensureInstalled()
build()
const cluster = spawn(
  process.execPath,
  [join(root, 'packages/kavka/bin/kavka.cjs'), 'cluster', 'deploy/local', ...process.argv.slice(2)],
  { cwd: root, stdio: 'inherit' },
)
// Ctrl-C signals the whole process group, so the cluster stops by itself and this process only waits.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => {
    if (signal !== 'SIGINT') cluster.kill(signal)
  })
cluster.on('exit', (code) => {
  process.exitCode = code ?? 1
})
