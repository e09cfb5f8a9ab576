import { fileURLToPath } from 'node:url'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import { freshName, same, succeeded } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { ensureDebianPackages } from '../debian.ts'
import { pythonWith } from '../python-environment.ts'

const script = fileURLToPath(new URL('session.py', import.meta.url))
/** Debian's modules require Debian's interpreter, not one that a version manager put first in PATH. */
const debianPython = '/usr/bin/python3'

/** kafka-python as Debian ships it. */
export const debianKafkaPythonSuite: CompatSuite = {
  name: 'kafka-python (Debian)',
  pace: 'quick',
  install: () => Promise.resolve(ensureDebianPackages(['python3-kafka'], [debianPython, '-c', 'import kafka'])),
  checks: [
    { name: 'administers, produces, consumes in a group', run: (bootstrap) => runSession(debianPython, bootstrap) },
  ],
}

/** kafka-python's newest release from PyPI. */
export const newestKafkaPythonSuite: CompatSuite = {
  name: 'kafka-python (PyPI)',
  pace: 'quick',
  install: () => {
    pythonWith('kafka-python')
    return Promise.resolve()
  },
  checks: [
    {
      name: 'administers, produces, consumes in a group',
      run: (bootstrap) => runSession(pythonWith('kafka-python'), bootstrap),
    },
  ],
}

async function runSession(python: string, bootstrap: string): Promise<void> {
  const replicas = Math.min(3, bootstrap.split(',').length)
  const output = succeeded(await runCommand(python, [script, bootstrap, freshName('python'), String(replicas)]))
  same(output.trim().split('\n').at(-1), 'ok', 'last line')
}
