import { restartHint } from './restart-hint.ts'

const node = { nodeId: 3, hasServed: true, consoleUrl: 'http://127.0.0.1:8092', serverCommand: 'kavka server n3' }

test('the first hint restarts the node under the control of the cluster', () => {
  expect(restartHint(node).split('\n')).toEqual([
    expect.stringMatching(/click Restart .* -X POST http:\/\/127\.0\.0\.1:8092\/api\/v1\/nodes\/3\/restart$/),
    expect.stringMatching(/on its own.* restart it with: kavka server n3$/),
    '',
  ])
})

test('without a console, the hint has only the server command', () => {
  expect(restartHint({ ...node, consoleUrl: null })).toMatch(/^ {2}to run it on its own.*: kavka server n3\n$/)
})

test('a node that failed during the start of the cluster needs a fix first', () => {
  expect(restartHint({ ...node, hasServed: false })).toBe('  fix the error, then start it with: kavka server n3\n')
})
