// `npm run scenario -- compose [--engine docker|podman] [--only chaos|secure] [--pack-on-host]`: builds the Dockerfile,
// starts the nodes of deploy/compose.yaml, runs `kavka chaos --compose`, and secures the nodes as the manual describes.
// It needs root, a Debian host, micromamba, Go and the docker client. `--pack-on-host` skips the compilation inside the
// image.
import { parseArgs } from 'node:util'
import { buildImage, IMAGE } from '../../compat/containers/images.ts'
import { passesWithRealFaults, resumesOnInterrupt } from './checks.ts'
import { ENGINES, withComposeCluster } from './compose-cluster.ts'
import { followSecurityGuide } from './security-guide.ts'

const { values } = parseArgs({
  options: { engine: { type: 'string' }, only: { type: 'string' }, 'pack-on-host': { type: 'boolean' } },
})
// The manual secures the cluster with Docker Compose only.
const chosen = values.engine ?? (values.only === 'secure' ? 'docker' : null)
const engines = ENGINES.filter((engine) => engine === (chosen ?? engine))
if (engines.length === 0) throw new Error('--engine must be docker or podman')
const { only } = values
if (![undefined, 'chaos', 'secure'].includes(only)) throw new Error('--only must be chaos or secure')
if (only === 'secure' && chosen !== 'docker') throw new Error('--only secure needs the engine docker')

console.log('Building the image')
buildImage(IMAGE, { packsOnHost: values['pack-on-host'] })
for (const engine of engines) {
  console.log(`Starting three nodes with ${engine}`)
  await withComposeCluster(engine, async (cluster) => {
    if (only !== 'secure') {
      await passesWithRealFaults(cluster)
      await resumesOnInterrupt(cluster)
    }
    if (only !== 'chaos' && engine === 'docker') await followSecurityGuide(cluster)
  })
  console.log(`Passed with ${engine}`)
}
