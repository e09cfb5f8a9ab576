import { runTool } from '../../support/apache-kafka/kafka-tools.ts'
import { ToolHost } from '../../support/apache-kafka/tool-host.ts'
import { session } from './session.ts'
import type { SessionStep } from './session.ts'

/** These tools close their clients in a shutdown hook, so each needs a JVM of its own. */
const CLIENT_TOOL = /^kafka-(console|verifiable)-/

/** Runs the session and returns a terminal-style transcript, with placeholders for values that vary between runs. */
export async function transcribe(bootstrap: string, onStep: (text: string) => void = () => {}): Promise<string> {
  let transcript = ''
  const host = new ToolHost()
  try {
    for (const step of session) {
      const text = await transcribeStep(step, bootstrap, host)
      onStep(text)
      transcript += `${text}\n`
    }
  } finally {
    host.dispose()
  }
  return transcript
}

async function transcribeStep(step: SessionStep, bootstrap: string, host: ToolHost): Promise<string> {
  const args = step.args.flatMap((arg) => (arg === 'B' ? ['--bootstrap-server', bootstrap] : [arg]))
  const run = CLIENT_TOOL.test(step.tool) ? runTool : host.run.bind(host)
  const { stdout, stderr, exitCode } = await run(step.tool, args, step.input)
  const command = `$ ${step.tool} ${step.args.filter((arg) => arg !== 'B').join(' ')}`
  const output = step.outputVaries === true ? '' : normalize(step.unordered === true ? sortLines(stdout) : stdout)
  const errors = step.outputVaries === true ? '' : normalize(visibleErrors(stderr))
  return [command, output, errors === '' ? '' : `(stderr)\n${errors}`, `(exit ${exitCode})`]
    .filter((part) => part !== '')
    .join('\n')
}

/** Removes stack traces and log noise. The first line of an error contains the broker's response. */
function visibleErrors(stderr: string): string {
  return stderr
    .split('\n')
    .filter((line) => !/^\s+at |^Caused by|^\[|^SLF4J|^WARNING|^\t/.test(line))
    .join('\n')
}

function sortLines(text: string): string {
  return text.split('\n').toSorted().join('\n').trimStart()
}

function normalize(text: string): string {
  return text
    .replaceAll(/\[?\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d,\d+\]? ?/g, '')
    .replaceAll(/TopicId: [\w-]{22}/g, 'TopicId: <id>')
    .replaceAll(/Cluster ID: [\w-]{22}/g, 'Cluster ID: <id>')
    .replaceAll(/127\.0\.0\.1:\d+ +\(\d\)/g, '<coordinator>')
    .replaceAll(/127\.0\.0\.1:\d+/g, '<address>')
    .replaceAll(/[ \t]+$/gm, '')
    .trim()
}
