import { runConfirmed } from './previewed.ts'

/** Each dry run returns the next of the `previews`. The result is the confirmed one. */
function actionWith(...previews: string[][]) {
  return {
    run: (validateOnly: boolean, confirmed: string[] = []) =>
      Promise.resolve(validateOnly ? previews.shift()! : confirmed),
    questionOf: (topics: string[]) => `Delete ${topics.join(' and ')}?`,
    targetsOf: (topics: string[]) => topics,
  }
}

test.each([
  { later: ['a', 'b'], repeated: [] },
  { later: ['a'], repeated: [] },
  { later: ['a', 'c'], repeated: ['The effect has changed since the last prompt.\n\nDelete a and c?'] },
])('a prompt is repeated only for a new target (targets after the answer: $later)', async ({ later, repeated }) => {
  const questions: string[] = []
  const ask = (question: string) => Promise.resolve(void questions.push(question))
  expect(await runConfirmed(actionWith(['a', 'b'], later, later), ask)).toEqual(later)
  expect(questions).toEqual(['Delete a and b?', ...repeated])
})

test('the user can decline a repeated prompt', async () => {
  const ask = (question: string) =>
    question === 'Delete a?' ? Promise.resolve() : Promise.reject(new Error('declined'))
  await expect(runConfirmed(actionWith(['a'], ['a', 'b']), ask)).rejects.toThrow('declined')
})
