/**
 * Injects disk and clock faults into one node with a preloaded library. Unlike strace, the library does not slow down
 * the node's other system calls, so latencies stay comparable.
 */
import { closeSync, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { run } from '../../chaos/machine/commands.ts'

/** In the order of `struct faults`. */
const FIELDS = ['syncDelayMs', 'clockOffsetSeconds', 'badPosition', 'badInode', 'failedReads'] as const
const FIELD_BYTES = 8
type Field = (typeof FIELDS)[number]

/** Returns the path of the library. */
export function compileLibcFaults(directory: string): string {
  const library = join(directory, 'libc-faults.so')
  run('cc', '-shared', '-fPIC', '-O2', '-o', library, join(import.meta.dirname, 'libc-faults.c'), '-ldl')
  return library
}

export class LibcFaults {
  readonly environment: Readonly<Record<string, string>>
  readonly #file: string

  constructor(library: string, nodeId: number) {
    this.#file = `${library}.node-${nodeId}`
    writeFileSync(this.#file, Buffer.alloc(FIELDS.length * FIELD_BYTES))
    // io_uring would bypass the C library.
    this.environment = { LD_PRELOAD: library, LIBC_FAULTS_FILE: this.#file, UV_USE_IO_URING: '0' }
  }

  /** Returns a function that ends the fault. */
  set(field: Field, value: number): () => void {
    const file = openSync(this.#file, 'r+')
    writeSync(file, BigInt64Array.of(BigInt(value)), 0, FIELD_BYTES, FIELDS.indexOf(field) * FIELD_BYTES)
    closeSync(file)
    return () => void this.set(field, 0)
  }

  get failedReads(): number {
    return Number(readFileSync(this.#file).readBigInt64LE(FIELDS.indexOf('failedReads') * FIELD_BYTES))
  }
}
