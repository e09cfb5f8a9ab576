import { emptyImage } from '../image.ts'
import { RecentImages } from './demotion.ts'

test('a broker knows the newest image that it has confirmed, or one that is older than every lease', () => {
  const [first, second] = [
    { ...emptyImage, offset: 10 },
    { ...emptyImage, offset: 20 },
  ]
  const images = new RecentImages(1_000)
  images.add(first, 0, 0)
  images.add(second, 0, 100)
  images.add(second, 0, 900)
  expect([9, 19, 20].map((leaseOffset) => images.knownTo(leaseOffset, 900))).toEqual([null, first, second])
  expect([1_000, 1_100].map((nowMs) => images.knownTo(0, nowMs))).toEqual([first, second])
})
