/** The registry's core on a log in memory, with compaction. */
import { complete } from '@kavka/schemas'
import type { ArgumentsOf, CommandName, ResultOf, Submission } from '../decisions/command.ts'
import { decide } from '../decisions/decide.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { ParsedSchemas } from '../state/parsed-schemas.ts'
import type { Contents } from '../state/queries.ts'
import { RegistryState } from '../state/registry-state.ts'
import type { LoggedRecord } from '../state/registry-state.ts'

export class MemoryRegistry {
  log: LoggedRecord[] = []
  contents = contentsOf([])
  #endOffset = 0

  /** Appends a record of another registry, and returns the problem that a node would log. */
  foreign(key: object, value: object | null): string | null {
    return this.#append(JSON.stringify(key), value && JSON.stringify(value), false)
  }

  run<Name extends CommandName>(name: Name, given: ArgumentsOf<Name>): RegistryResult<ResultOf<Name>> {
    const decision = complete(decide(this.contents, { name, arguments: given }))
    if (!decision.ok) return decision
    const { changes, result } = decision.value
    if (changes.length > 0)
      for (const { key, value } of this.contents.state.recordsOf(changes)) this.#append(key, value, true)
    return { ok: true, value: result }
  }

  /** Returns `ID/VERSION`, or the error code. */
  register(subject: string, schema: string, more: Partial<Submission> = {}): string | number {
    const result = this.run('register', {
      subject,
      schema,
      schemaType: 'AVRO',
      references: [],
      normalize: false,
      ...more,
    })
    return result.ok ? `${result.value.stored.id}/${result.value.stored.version}` : result.error.code
  }

  /** Keeps the last record of each key, drops the tombstones, and replays what is left. */
  compact(): void {
    const last = new Map(this.log.map((record) => [record.key, record]))
    this.log = this.log.filter((record) => last.get(record.key) === record && record.value !== null)
    this.contents = contentsOf(this.log)
  }

  /** One line for each version. */
  listing(): string[] {
    const { state } = this.contents
    const versions = state.subjects().flatMap((subject) => state.versions(subject))
    return versions.map(
      ({ subject, version, id, deleted }) => `${subject} v${version} id ${id}${deleted ? ' deleted' : ''}`,
    )
  }

  #append(key: string, value: string | null, isOwn: boolean): string | null {
    const record = { key, value, isOwn, offset: this.#endOffset++, timestampMs: 0 }
    this.log.push(record)
    return this.contents.state.apply(record)
  }
}

function contentsOf(log: readonly LoggedRecord[]): Contents {
  const state = new RegistryState()
  for (const record of log) state.apply(record)
  return { state, parsed: new ParsedSchemas(state) }
}
