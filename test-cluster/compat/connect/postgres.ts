import { execFileSync } from 'node:child_process'
import { chownSync, existsSync, globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { ensureDebianPackages } from '../debian.ts'

const INITDB = '/usr/lib/postgresql/*/bin/initdb'
const NOBODY = 65_534

/** A temporary PostgreSQL server with logical replication. */
export class Postgres {
  readonly #directory = mkdtempSync(join(tmpdir(), 'kavka-postgres-'))
  /** PostgreSQL does not run as root. */
  readonly #user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : null
  readonly #port: number

  constructor(port: number) {
    this.#port = port
  }

  start(): void {
    ensureDebianPackages(['postgresql'], ['sh', '-c', `ls ${INITDB}`])
    if (this.#user !== null) chownSync(this.#directory, this.#user.uid, this.#user.gid)
    this.#run('initdb', '--no-sync', '--auth=trust', '--username=postgres', '--encoding=UTF8', '--no-locale', 'data')
    const options = `-h 127.0.0.1 -p ${this.#port} -k ${this.#directory} -c wal_level=logical`
    this.#run('pg_ctl', 'start', '-D', 'data', '-l', 'server.log', '-o', options)
  }

  execute(sql: string): void {
    this.#run('psql', '-X', '-h', this.#directory, '-p', String(this.#port), '-U', 'postgres', '-c', sql)
  }

  dispose(): void {
    if (existsSync(join(this.#directory, 'data/postmaster.pid')))
      this.#run('pg_ctl', 'stop', '-D', 'data', '-m', 'immediate')
    rmSync(this.#directory, { recursive: true, force: true })
  }

  #run(program: string, ...args: string[]): void {
    const path = join(dirname(globSync(INITDB)[0]!), program)
    execFileSync(path, args, { ...this.#user, cwd: this.#directory, stdio: 'pipe', encoding: 'utf8' })
  }
}
