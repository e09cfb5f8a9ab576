/**
 * Parses `sasl.jaas.config`: `MODULE FLAG name="value" …;`. Modules are identified by name only; no class is loaded.
 * Error messages never quote option values, because they contain passwords.
 */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'

export interface LoginModule {
  /** The class name as written, including its package. */
  readonly name: string
  readonly options: ReadonlyMap<string, string>
}

interface Token {
  readonly kind: 'word' | 'quoted' | 'mark'
  readonly text: string
}

const FLAGS = new Set(['required', 'requisite', 'sufficient', 'optional'])

const SETTING_TOKEN = tokenPattern('=;')
const FILE_TOKEN = tokenPattern('=;{}')
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' }

/** Parses one or more login modules. */
export function parseLoginModules(text: string): Result<readonly LoginModule[], string> {
  const tokens = tokensOf(text, SETTING_TOKEN)
  return tokens.ok ? modulesOf(tokens.value) : tokens
}

/** Parses a JAAS file, `SECTION { MODULE …; };`, into the login modules of each section. */
export function parseJaasFile(text: string): Result<ReadonlyMap<string, readonly LoginModule[]>, string> {
  const tokens = tokensOf(text, FILE_TOKEN)
  if (!tokens.ok) return tokens
  const sections = new Map<string, readonly LoginModule[]>()
  for (let rest = tokens.value; rest.length > 0;) {
    const name = rest[0]!.text
    if (rest[0]!.kind === 'mark' || !isMark(rest[1], '{'))
      return failure(`section ${sections.size + 1} must start with NAME {`)
    const end = rest.findIndex((token) => isMark(token, '}'))
    if (end < 0 || !isMark(rest[end + 1], ';')) return failure(`section ${name} must end with };`)
    if (sections.has(name)) return failure(`section ${name} is defined twice`)
    const modules = end === 2 ? success([]) : modulesOf(rest.slice(2, end))
    if (!modules.ok) return failure(`section ${name}: ${modules.error}`)
    sections.set(name, modules.value)
    rest = rest.slice(end + 2)
  }
  return success(sections)
}

function isMark(token: Token | undefined, mark: string): boolean {
  return token?.kind === 'mark' && token.text === mark
}

function modulesOf(tokens: readonly Token[]): Result<readonly LoginModule[], string> {
  const modules: LoginModule[] = []
  for (let rest = tokens; rest.length > 0;) {
    const end = rest.findIndex((token) => isMark(token, ';'))
    if (end < 0) return failure('a semicolon is missing at the end')
    const read = moduleOf(rest.slice(0, end))
    if (!read.ok) return read
    modules.push(read.value)
    rest = rest.slice(end + 1)
  }
  return modules.length === 0 ? failure('no login module is specified') : success(modules)
}

function moduleOf([name, flag, ...rest]: readonly Token[]): Result<LoginModule, string> {
  if (name?.kind !== 'word') return failure('it must begin with the name of a login module')
  // After a semicolon in an unquoted password, the name is the rest of that password.
  const shown = name.text.endsWith('LoginModule') ? name.text : 'the login module'
  if (flag?.kind !== 'word' || !FLAGS.has(flag.text.toLowerCase())) return failure(`'required' must follow ${shown}`)
  const options = new Map<string, string>()
  for (let at = 0; at < rest.length; at += 3) {
    const [key, equals, value] = rest.slice(at, at + 3)
    if (key?.kind !== 'word' || !isMark(equals, '=') || value === undefined || value.kind === 'mark') {
      return failure(`option ${options.size + 1} of ${shown} must look like name="value"`)
    }
    options.set(key.text, value.text)
  }
  return success({ name: name.text, options })
}

/** Matches whitespace, a comment, a token, or a quotation mark that is not closed. */
function tokenPattern(marks: string): RegExp {
  const blank = String.raw`\s+|//[^\n]*|/\*.*?\*/`
  const quoted = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'`
  return new RegExp(
    String.raw`${blank}|(?<mark>[${marks}])|(?<quoted>${quoted})|(?<word>[^\s"'${marks}]+)|(?<open>.)`,
    'gs',
  )
}

function tokensOf(text: string, pattern: RegExp): Result<readonly Token[], string> {
  const tokens: Token[] = []
  for (const { groups } of text.matchAll(pattern)) {
    const { mark, quoted, word, open } = groups!
    if (open !== undefined) return failure('a quotation mark is not closed')
    if (mark !== undefined) tokens.push({ kind: 'mark', text: mark })
    if (quoted !== undefined) tokens.push({ kind: 'quoted', text: unescaped(quoted.slice(1, -1)) })
    if (word !== undefined) tokens.push({ kind: 'word', text: word })
  }
  return success(tokens)
}

/** Handles escapes as Java does, including octal. An unknown escape yields the character itself. */
function unescaped(text: string): string {
  return text.replaceAll(/\\(?:([0-3]?[0-7]{1,2})|(.))/gs, (_, octal: string | undefined, other: string) =>
    octal === undefined ? (ESCAPES[other] ?? other) : String.fromCharCode(Number.parseInt(octal, 8)),
  )
}

/** The inverse of `parseLoginModules` for one module. */
export function formatLoginModule({ name, options }: LoginModule): string {
  const quoted = (value: string): string =>
    `"${value.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`
  return `${[name, 'required', ...Array.from(options, ([key, value]) => `${key}=${quoted(value)}`)].join(' ')};`
}
