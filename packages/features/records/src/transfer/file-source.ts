/** Reads a JSON Lines file. Its progress is a count of records and their hash, so the file's name does not matter. */
import { createHash, hash } from 'node:crypto'
import { InvalidInput, readJsonLine } from '../json-lines/index.ts'
import type { Line } from '../json-lines/index.ts'
import { ProgressConflict } from './source.ts'
import type { SourcePass, TransferSource } from './source.ts'

export interface RereadableFile {
  read(): AsyncIterable<Uint8Array>
  readonly sizeBytes: number
}

/** One import into a topic. `first` is the hash of the first record, and identifies the file. */
type Entry = readonly [first: string, records: number, digest: string, isFinished: boolean]

/** The entries must fit the metadata of one committed offset. */
const ENTRIES_MAX = 50
const DIGEST_CHARS = 16
const LINE_BYTES_MAX = 268_435_456
const LF = 0x0a
const CR = 0x0d

export function fileSource(file: RereadableFile): TransferSource {
  return {
    progressId: (target) => `kavka-import-${target}`,
    open: (progress, { startsOver }) => new FilePass(file, JSON.parse(progress ?? '[]') as Entry[], startsOver),
  }
}

class FilePass implements SourcePass {
  readonly chunks: AsyncIterable<readonly Line[]>
  readonly #file: RereadableFile
  readonly #entries: readonly Entry[]
  readonly #startsOver: boolean
  readonly #hash = createHash('sha256')
  #first = ''
  #earlier: Entry | undefined
  #records = 0
  #lineNumber = 0
  #bytes = 0
  /** The records since the `export` line, or null outside an export. A file can hold several exports. */
  #exported: number | null = null
  #isFinished = false

  constructor(file: RereadableFile, entries: readonly Entry[], startsOver: boolean) {
    this.#file = file
    this.#entries = entries
    this.#startsOver = startsOver
    this.chunks = this.#read()
  }

  progress(): string {
    if (this.#records === 0) return JSON.stringify(this.#entries)
    const others = this.#entries.filter(([first, , , isFinished]) => first !== this.#first && isFinished)
    const own: Entry = [this.#first, this.#records, this.#digest(), this.#isFinished]
    return JSON.stringify([...others, own].slice(-ENTRIES_MAX))
  }

  fraction(): number {
    return Math.min(1, this.#bytes / Math.max(1, this.#file.sizeBytes))
  }

  earlierRun(): 'none' | 'interrupted' | 'finished' {
    return this.#earlier === undefined ? 'none' : this.#earlier[3] ? 'finished' : 'interrupted'
  }

  async *#read(): AsyncGenerator<readonly Line[]> {
    let [rest, restBytes] = [[] as Buffer[], 0]
    for await (const piece of this.#file.read()) {
      const chunk = Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength)
      // A JSON array can be one line of any size.
      if (this.#bytes === 0 && chunk[0] === 0x5b) this.#add(chunk.subarray(0, 1), [])
      this.#bytes += chunk.length
      const lines: Line[] = []
      let start = 0
      for (let end = chunk.indexOf(LF); end >= 0; start = end + 1, end = chunk.indexOf(LF, start)) {
        const part = chunk.subarray(start, end)
        this.#add(rest.length === 0 ? part : Buffer.concat([...rest, part]), lines)
        if (rest.length > 0) [rest, restBytes] = [[], 0]
      }
      if (start < chunk.length) rest.push(chunk.subarray(start))
      if ((restBytes += chunk.length - start) > LINE_BYTES_MAX)
        throw new InvalidInput(`line ${this.#lineNumber + 1} is longer than 256 MiB; expected one record on each line`)
      yield lines
    }
    const last = Buffer.concat(rest)
    if (this.#exported !== null && !/^\{\s*"end"\s*:.*\}\s*\}\s*$/.test(last.toString())) throw incomplete()
    const lines: Line[] = []
    this.#add(last, lines)
    if (this.#records < (this.#earlier?.[1] ?? 0)) throw this.#changed()
    this.#isFinished = true
    yield lines
  }

  #add(bytes: Buffer, lines: Line[]): void {
    this.#lineNumber++
    try {
      const line = readJsonLine(bytes)
      if (line !== null && (line.kind === 'record' ? this.#isNew(bytes) : this.#checkFrame(line))) lines.push(line)
    } catch (error) {
      throw error instanceof InvalidInput ? new InvalidInput(`line ${this.#lineNumber}: ${error.message}`) : error
    }
  }

  #checkFrame(line: Line): true {
    if (line.kind === 'export') {
      if (this.#exported !== null) throw incomplete()
      this.#exported = 0
    } else if (line.kind === 'end') {
      if (this.#exported === null) throw new InvalidInput('the export is incomplete: its "export" line is missing')
      if (this.#exported !== line.end.records)
        throw new InvalidInput(
          `the export has ${this.#exported} of ${line.end.records} records; export again, or correct "records" in this line`,
        )
      this.#exported = null
    }
    return true
  }

  /** Counts a record. False if an earlier run has written it. */
  #isNew(line: Buffer): boolean {
    // The same file with other line endings is the same import.
    const bytes = line.at(-1) === CR ? line.subarray(0, -1) : line
    if (this.#records === 0) this.#findEarlier(bytes)
    if (this.#exported !== null) this.#exported++
    this.#hash.update(bytes)
    const written = this.#earlier?.[1] ?? 0
    if (++this.#records === written && this.#digest() !== this.#earlier![2]) throw this.#changed()
    return this.#records > written
  }

  #findEarlier(firstRecord: Buffer): void {
    this.#first = hash('sha256', firstRecord, 'base64url').slice(0, DIGEST_CHARS)
    if (this.#startsOver) return
    this.#earlier = this.#entries.find(([first]) => first === this.#first)
    const interrupted = this.#entries.find(([first, , , isFinished]) => first !== this.#first && !isFinished)
    if (interrupted !== undefined)
      throw new ProgressConflict(
        `An import of another file, or of another version of this one, was interrupted after ${interrupted[1]} records. Finish it first, or records may be duplicated.`,
      )
  }

  #digest(): string {
    return this.#hash.copy().digest('base64url').slice(0, DIGEST_CHARS)
  }

  #changed(): ProgressConflict {
    return new ProgressConflict(
      `The file has changed since its first ${this.#earlier![1]} records were imported, so records may be duplicated.`,
    )
  }
}

function incomplete(): InvalidInput {
  return new InvalidInput(
    'the export is incomplete: its "end" line is missing, because it failed or was cut; export again',
  )
}
