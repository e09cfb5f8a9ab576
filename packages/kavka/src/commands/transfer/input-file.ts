/** The input of an import, which is read twice. A pipe is first copied to a temporary file. */
import { randomUUID } from 'node:crypto'
import { open, rm } from 'node:fs/promises'
import type { FileHandle } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { recordTextOf, TextEncodingError } from '@kavka/kernel'
import { InvalidInput } from '@kavka/records'
import type { RereadableFile } from '@kavka/records'
import { UsageError } from '../../usage-error.ts'

export type InputFile = RereadableFile & AsyncDisposable

const CHUNK_BYTES = 262_144

/** `-` is standard input. */
export async function openInput(path: string): Promise<InputFile> {
  if (path === '-') return spooled(process.stdin)
  const handle = await open(path).catch((error: Error) => {
    throw new UsageError(`kavka: cannot read ${path}: ${error.message}`)
  })
  if ((await handle.stat()).isFile()) return inputOf(handle)
  return spooled(handle.createReadStream())
}

export async function spooled(input: AsyncIterable<Uint8Array>): Promise<InputFile> {
  const path = join(tmpdir(), `kavka-import-${randomUUID()}`)
  let handle: FileHandle | undefined
  try {
    handle = await open(path, 'wx+', 0o600)
    // Without a name, the file does not outlive a killed process.
    await rm(path)
    await handle.writeFile(input as unknown as Uint8Array)
    return await inputOf(handle)
  } catch (error) {
    await handle?.close()
    if (!(error instanceof Error) || !('syscall' in error)) throw error
    throw new UsageError(`kavka: cannot copy the input to ${tmpdir()}: ${error.message}; pass a file, or set TMPDIR`)
  }
}

async function inputOf(handle: FileHandle): Promise<InputFile> {
  const { size, mtimeMs } = await handle.stat()
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let position = 0; position < size;) {
      const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(CHUNK_BYTES), 0, CHUNK_BYTES, position)
      const now = await handle.stat()
      if (now.size !== size || now.mtimeMs !== mtimeMs) throw new InvalidInput('the file changed while it was read')
      position += bytesRead
      yield buffer.subarray(0, bytesRead)
    }
  }
  async function* read(): AsyncGenerator<Uint8Array> {
    try {
      yield* recordTextOf(chunks(), 'the input')
    } catch (error) {
      throw error instanceof TextEncodingError ? new InvalidInput(error.message) : error
    }
  }
  return { read, sizeBytes: size, [Symbol.asyncDispose]: () => handle.close() }
}
