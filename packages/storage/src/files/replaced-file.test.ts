import { MemoryFileSystem, VirtualScheduler } from '@kavka/testkit'
import { ReplacedFile } from './replaced-file.ts'

test('the last replacement wins, even if it equals the current content', async () => {
  const scheduler = new VirtualScheduler()
  const fs = new MemoryFileSystem({ syncDelayMs: 1 }, { scheduler })
  const file = new ReplacedFile('/checkpoint', { fs })
  file.replace('old')
  const replaced = [file.replaceInBackground('new'), file.replaceInBackground('old')]
  await scheduler.advance(10)
  await Promise.all(replaced)
  expect(fs.readFile('/checkpoint').toString()).toBe('old')
})

test.each(['in the background', 'at once'])(
  'a slow sync does not block a rename %s on a Windows drive',
  async (how) => {
    const scheduler = new VirtualScheduler()
    const options = { syncDelayMs: 100, isWindowsDrive: true }
    const fs = new MemoryFileSystem(options, { scheduler })
    const file = new ReplacedFile('/checkpoint', { fs })
    const replaced = [file.replaceInBackground('slow')]
    options.syncDelayMs = 1
    replaced.push(file.replaceInBackground('overtaking'))
    await scheduler.advance(10)
    if (how === 'at once') file.replace('last')
    else replaced.push(file.replaceInBackground('last'))
    await Promise.all([...replaced, scheduler.advance(200)])
    expect(fs.readFile('/checkpoint').toString()).toBe('last')
  },
)
