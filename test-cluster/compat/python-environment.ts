import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheDirectory } from './npm-package.ts'

const PYTHON = `python${readFileSync(new URL('../../.python-version', import.meta.url), 'utf8').trim()}`

/** Returns the interpreter of a virtual environment with the latest PyPI release of a package. */
export function pythonWith(packageName: string, directory = packageName): string {
  const environment = cacheDirectory(`${PYTHON}/${directory}`)
  const installed = join(environment, 'installed')
  if (!existsSync(installed)) {
    if (spawnSync(PYTHON, ['-c', 'import venv, ensurepip']).status !== 0)
      throw new Error(`Cannot install ${packageName}: the tests need ${PYTHON} with its venv module on the PATH`)
    execFileSync(PYTHON, ['-m', 'venv', environment], { stdio: ['ignore', 2, 2] })
    execFileSync(join(environment, 'bin', 'pip'), ['install', '--quiet', '--upgrade', packageName], {
      stdio: ['ignore', 2, 2],
    })
    writeFileSync(installed, '')
  }
  return join(environment, 'bin', 'python')
}
