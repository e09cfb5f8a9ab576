import { spawn } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { makeDirectory, PRIVATE_FILE_MODE } from '@kavka/kernel'
import { formatOptions } from '../../options/option-help.ts'
import { Exit, KAFKA_VERSION } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { serverStartOptions } from './options.ts'

const USAGE = 'USAGE: kafka-server-start [-daemon] server.properties [--override property=value]*\n'

/** `kafka-server-start`: runs a Kavka node in the foreground or background. */
export async function serverStart(args: readonly string[], { out, environment, server }: Terminal): Promise<number> {
  if (args.length === 0) throw new Exit(1, USAGE, 'out')
  if (args.includes('--help')) throw new Exit(1, `${USAGE}${formatOptions(serverStartOptions)}`)
  if (args.includes('--version')) {
    out(`${KAFKA_VERSION}\n`)
    return 0
  }
  if (server === undefined)
    throw new Exit(1, 'Cannot start a server: this installation contains only the command-line tools.\n')
  if (args[0] !== '-daemon') return server.run(args)
  startInBackground(server.command, args.slice(1), environment['LOG_DIR'] ?? 'logs')
  return 0
}

/** Output goes to the same file as with Kafka's start script. */
function startInBackground(command: string, args: readonly string[], logDirectory: string): void {
  makeDirectory(logDirectory)
  const log = openSync(join(logDirectory, 'kafkaServer.out'), 'w', PRIVATE_FILE_MODE)
  spawn(process.execPath, [command, 'server', ...args], { detached: true, stdio: ['ignore', log, log] }).unref()
  closeSync(log)
}
