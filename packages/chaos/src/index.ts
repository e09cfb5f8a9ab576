/** Chaos tests of a cluster and of an application. */
export { EXIT_CODES } from './outcome.ts'
export type { Outcome } from './outcome.ts'
export type { AppOptions } from './app/app-options.ts'
export { appPage, appText } from './app/app-report.ts'
export { APP_EXPERIMENTS } from './app/experiments.ts'
export type { Interceptor, Sandbox, SandboxOptions } from './app/sandbox.ts'
export { testApplication } from './app/test-application.ts'
export type { AppResult } from './app/test-application.ts'
