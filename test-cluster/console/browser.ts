import { spawnSync } from 'node:child_process'
import { chromium } from 'playwright-core'
import type { Browser } from 'playwright-core'
import { canInstallPackages, installPackages } from '../support/process/debian-packages.ts'

function findChromium(): string {
  return process.env['CHROMIUM'] ?? spawnSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).stdout.trim()
}

export function launchBrowser(): Promise<Browser> {
  if (findChromium() === '' && canInstallPackages()) installPackages(['chromium'])
  const executablePath = findChromium()
  if (executablePath === '')
    throw new Error('The console tests need Chromium. Install it, or set CHROMIUM to its path.')
  return chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-software-rasterizer'] })
}
