import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core'
import { PASSWORDS } from './console-cluster.ts'
import type { ConsoleCluster, User } from './console-cluster.ts'

/** One user's browser tab. It records script errors, alerts, CSP violations and requests to other hosts. */
export class Visit {
  readonly page: Page
  readonly #origin: string
  readonly #faults: string[] = []

  private constructor(page: Page, origin: string) {
    this.page = page
    this.#origin = origin
    page.on('pageerror', (error) => this.#faults.push(`script error: ${error.message}`))
    page.on('dialog', (dialog) => this.#faults.push(`alert: ${dialog.message()}`))
    page.on(
      'console',
      (message) => message.text().includes('Content Security Policy') && this.#faults.push(message.text()),
    )
    page.on(
      'request',
      (request) => request.url().startsWith(origin) || this.#faults.push(`request to ${request.url()}`),
    )
  }

  static async begin(browser: Browser, origin: string, options: BrowserContextOptions = {}): Promise<Visit> {
    const context = await browser.newContext({ viewport: { width: 1360, height: 860 }, ...options })
    return new Visit(await context.newPage(), origin)
  }

  async open(path: string): Promise<void> {
    await this.page.goto(this.#origin + path)
  }

  async logIn(user: User, path = '/'): Promise<void> {
    await this.open(path)
    await this.enter({ Username: user, Password: PASSWORDS[user] })
    await this.click('Log in')
    await this.button('Switch theme').or(this.button('Menu')).waitFor()
  }

  /** Follows a link in the main navigation. */
  async navigate(name: string): Promise<void> {
    await this.page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name }).click()
    await this.page.getByRole('heading', { level: 1, name }).waitFor()
  }

  async follow(name: string): Promise<void> {
    await this.page.getByRole('main').getByRole('link', { name, exact: true }).first().click()
  }

  button(name: string): Locator {
    return this.page.getByRole('button', { name, exact: true })
  }

  async click(name: string): Promise<void> {
    await this.button(name).click()
  }

  /** Clicks a button, and returns the text of the file that the browser saves. */
  async download(name: string): Promise<string> {
    const [download] = await Promise.all([this.page.waitForEvent('download'), this.click(name)])
    return readFileSync(await download.path(), 'utf8')
  }

  async enter(fields: Readonly<Record<string, string>>): Promise<void> {
    for (const [label, text] of Object.entries(fields))
      await this.page.getByLabel(label, { exact: true }).and(this.page.locator('input, textarea')).fill(text)
  }

  /** Submits the open dialog and waits until it closes. */
  async submit(name: string): Promise<void> {
    await this.page.getByRole('dialog').getByRole('button', { name, exact: true }).click()
    await this.page.getByRole('dialog').waitFor({ state: 'detached' })
  }

  async sees(text: string | RegExp): Promise<void> {
    await this.page.getByText(text).first().waitFor()
  }

  /** The table rows that contain all the texts. */
  row(...texts: readonly (string | RegExp)[]): Locator {
    return texts.reduce((rows, hasText) => rows.filter({ hasText }), this.page.locator('tbody').getByRole('row'))
  }

  /** Names the page, the tables and the dialogs that scroll sideways. */
  overflows(): Promise<string[]> {
    return this.page.evaluate<string[]>(
      `[...document.querySelectorAll('html, .table-scroll, dialog')].filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.querySelector(':scope > table')?.ariaLabel ?? one.localName)`,
    )
  }

  assertNoFaults(): void {
    assert.deepEqual(this.#faults.splice(0), [])
  }
}

export interface Scene {
  readonly cluster: ConsoleCluster
  /** The administrator's tab on node 1, which all tasks share. */
  readonly admin: Visit
  /** Opens another tab with its own cookies. It is closed when the task ends. */
  visit(nodeIdOrUrl: number | string, options?: BrowserContextOptions): Promise<Visit>
}

/** Tasks by title. */
export type Tasks = Readonly<Record<string, (scene: Scene) => Promise<void>>>
