import { parseInSteps, stringifyInSteps } from './json-steps.ts'

function run<Value>(steps: Generator<void, Value>): { value: Value; pauses: number } {
  for (let pauses = 0; ; pauses++) {
    const step = steps.next()
    if (step.done === true) return { value: step.value, pauses }
  }
}

const long = Array.from({ length: 401 }, (_, index) => (index % 2 === 0 ? { id: `ž\n],${index}` } : ','))

test.each([
  ['null', null, 0, 0],
  ['a short array', [[], '\n'], 0, 0],
  ['a long array', long, 3, 3],
  ['an object with long arrays', { absent: undefined, 'a"': long, b: true, c: long }, 6, 0],
])('%s is encoded as ordinary JSON, and decoded again', (_, value, encodingPauses, decodingPauses) => {
  const { value: text, pauses } = run(stringifyInSteps(value))
  expect([text.replaceAll('\n', ''), pauses]).toEqual([JSON.stringify(value), encodingPauses])
  expect(run(parseInSteps(Buffer.from(text)))).toEqual({ value, pauses: decodingPauses })
  expect(run(parseInSteps(Buffer.from(JSON.stringify(value)))).value).toEqual(value)
})
