// Installs the package from Git into a directory for `npm run package:try -- --git-install DIRECTORY`.
import { resolve } from 'node:path'
import { installIn } from './installation.ts'

const directory = process.argv[2]
if (directory === undefined) throw new Error('The directory is missing. Usage: install-from-git.ts DIRECTORY')
installIn(resolve(directory), `git+file://${resolve(import.meta.dirname, '../..')}`)
console.log(`Installed from Git in ${directory}`)
