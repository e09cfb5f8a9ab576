import { abandonLookupsAtExit } from './abandon-lookups.ts'

afterEach(() => jest.restoreAllMocks())

test.each(['GetAddrInfoReqWrap', 'GetNameInfoReqWrap'])('a crash during a %s keeps its error and exit code', (kind) => {
  const listeners = new Map<unknown, (argument: unknown) => void>()
  const listen = (event: unknown, listener: (argument: unknown) => void) => {
    listeners.set(event, listener)
    return process
  }
  const steps: unknown[] = []
  jest.spyOn(process, 'on').mockImplementation(listen)
  jest.spyOn(process, 'once').mockImplementation(listen)
  jest.spyOn(process, 'getActiveResourcesInfo').mockReturnValue([kind])
  jest.spyOn(process.stderr, 'write').mockImplementation((text) => steps.push(text) > 0)
  jest.spyOn(process, 'execve').mockImplementation((_, args) => steps.push(args?.at(-1)) as never)
  abandonLookupsAtExit()
  listeners.get('uncaughtExceptionMonitor')?.(new Error('a broken invariant'))
  listeners.get('exit')!(1)
  expect(steps).toEqual([expect.stringContaining('a broken invariant'), 'exit 1'])
})
