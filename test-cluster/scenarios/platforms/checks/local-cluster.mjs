// The cluster of `npm start`, from the installed package and on free ports.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'

const PACKAGE = 'node_modules/kavka'
const IDS = [1, 2, 3]
const WAIT_MS_MAX = 300_000

export async function until(what, condition) {
  const deadlineMs = performance.now() + WAIT_MS_MAX
  while (!(await condition())) {
    assert(performance.now() < deadlineMs, `Timed out waiting until ${what}`)
    await sleep(100)
  }
}

/** Starts the `kavka` command. `exited` resolves to its exit code. */
export function kavka(...args) {
  const child = spawn(process.execPath, [`${PACKAGE}/packages/kavka/bin/kavka.cjs`, ...args])
  const stop = () => child.kill()
  process.once('exit', stop)
  child.once('exit', () => process.off('exit', stop))
  const run = {
    output: '',
    exited: new Promise((resolve) => child.once('close', resolve)),
    printed: async (pattern) => {
      await until(`kavka ${args[0]} prints ${pattern}`, () => pattern.test(run.output) || child.exitCode !== null)
      return pattern.exec(run.output) ?? assert.fail(`kavka ${args.join(' ')} has exited:\n${run.output}`)
    },
    stop,
  }
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (run.output += chunk))
  return run
}

/** Returns the log lines of all nodes that match the pattern. */
export function logLines(directory, pattern) {
  const lines = IDS.flatMap((id) => readFileSync(`${directory}/node-${id}.log`, 'utf8').split('\n'))
  return lines.filter((line) => pattern.test(line))
}

export class LocalCluster {
  #supervisor = null
  #restarted = []

  constructor(ports) {
    const usual = ['9092', '9093', '9094', '9192', '9193', '9194']
    this.brokers = ports.slice(0, 3).map((port) => `127.0.0.1:${port}`)
    this.httpUrl = (id) => `http://127.0.0.1:${ports[5 + id]}`
    mkdirSync('local nodes')
    for (const id of IDS) {
      const original = readFileSync(`${PACKAGE}/deploy/local/node-${id}.properties`, 'utf8')
      const text = original.replaceAll(/9[01]9[234]/g, (port) => ports[usual.indexOf(port)])
      writeFileSync(`local nodes/node-${id}.properties`, `${text}kavka.http.port=${ports[5 + id]}\n`)
    }
  }

  async start() {
    this.#supervisor = kavka('cluster', 'local nodes')
    const [, count] = await this.#supervisor.printed(/Kavka is running: (.*) nodes/)
    assert.equal(count, '3', this.#supervisor.output)
  }

  kill(id) {
    process.kill(Number(readFileSync(`data/node-${id}/.lock`, 'utf8').split(' ')[0]), 'SIGKILL')
  }

  /** Restarts the killed node with the arguments that `kavka cluster` has printed. */
  async restartAsPrinted() {
    const [, line] = await this.#supervisor.printed(/restart it with: .*? (server .*)\n/)
    const node = kavka(...line.match(/'[^']*'|"[^"]*"|\S+/g).map((word) => word.replaceAll(/^['"]|['"]$/g, '')))
    this.#restarted.push(node)
    await node.printed(/serving/)
  }

  /** Kills all nodes, and gives their process IDs to a running program, as a reboot can. */
  async crash() {
    for (const id of IDS) this.kill(id)
    await Promise.all(this.#restarted.splice(0).map(({ exited }) => exited))
    this.#supervisor.stop()
    await this.#supervisor.exited
    for (const lock of IDS.map((id) => `data/node-${id}/.lock`))
      writeFileSync(lock, readFileSync(lock, 'utf8').replace(/^\d+/, process.pid))
  }

  async stop() {
    // On Windows, only a key press in the console can request a controlled shutdown.
    if (process.platform === 'win32') return await this.crash()
    this.#supervisor.stop()
    assert.equal(await this.#supervisor.exited, 0, this.#supervisor.output)
    for (const id of IDS) assert(existsSync(`data/node-${id}/.kafka_cleanshutdown`), `Node ${id} stopped uncleanly`)
  }
}
