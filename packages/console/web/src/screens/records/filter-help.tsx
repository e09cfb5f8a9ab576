import { Fragment } from 'react'

const EXAMPLES = [
  ['A-1042', 'Text in the key, the value or a header'],
  ['key = "alice"', 'An exact key'],
  ['value.items[0].qty >= 2', 'A JSON, Avro or Protobuf field, with = != < <= > >= or contains'],
  ['value.paidAt > 2026-12-31T12:00Z', 'An Avro timestamp, or a time in ISO 8601'],
  ['timestamp >= 2026-12-31 12:00', 'The time of a record, in the zone of the table. = matches the whole minute'],
  ['key = 42 or key = 0x00ff41', 'A binary key, as an integer or in hex'],
  ['header.trace-id = 7', 'A header'],
  ['value = null', 'Tombstones'],
  ['partition = 0 and not value contains test', 'Conditions with and, or, not and parentheses'],
]

export function FilterHelp() {
  return (
    <details className="filter-help">
      <summary>Search syntax</summary>
      <dl className="facts">
        {EXAMPLES.map(([example, meaning]) => (
          <Fragment key={example}>
            <dt>
              <code>{example}</code>
            </dt>
            <dd>{meaning}</dd>
          </Fragment>
        ))}
      </dl>
    </details>
  )
}
