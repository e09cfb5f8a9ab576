/** Reads a new password. No option takes the password itself, because other users can see command lines. */
import { readFile } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { decodeText } from '@kavka/kernel'
import { UsageError } from '../../usage-error.ts'

export async function readPassword(file: string | undefined): Promise<string> {
  if (file === undefined && process.stdin.isTTY) return passwordIn(await prompt())
  const text = await (file === undefined ? buffer(process.stdin) : readFile(file))
    .then((bytes) => decodeText(bytes, 'the password'))
    .catch((error: Error) => {
      throw new UsageError(
        `kavka: cannot read ${file === undefined ? 'standard input' : `--password-file ${file}`}: ${error.message}`,
      )
    })
  return passwordIn(text)
}

/** A final line break is not part of the password. */
export function passwordIn(text: string): string {
  const password = text.replace(/\r?\n$/, '')
  if (password === '')
    throw new UsageError(
      'kavka: the password is empty: enter it at the prompt, pipe it to standard input or use --password-file',
    )
  if (/[\r\n]/.test(password)) throw new UsageError('kavka: the password must be a single line')
  return password
}

async function prompt(): Promise<string> {
  // Readline echoes to its output, which is discarded.
  const output = new Writable({ write: (_chunk, _encoding, done) => done() })
  using terminal = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 })
  const lines = terminal[Symbol.asyncIterator]()
  const ask = async (label: string): Promise<string> => {
    process.stderr.write(label)
    const line = await lines.next()
    process.stderr.write('\n')
    if (line.done === true) throw new UsageError('kavka: cancelled; nothing was changed')
    return line.value
  }
  const password = await ask('Password: ')
  if ((await ask('Repeat the password: ')) !== password)
    throw new UsageError('kavka: the passwords differ; nothing was changed')
  return password
}
