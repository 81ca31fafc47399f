import { afterEach, beforeEach, expect, test, vi } from 'vitest';

import { followStream, type Connection } from './stream';

/** A request that hangs until the test answers it. */
class Attempt {
  readonly response: Promise<Response>;
  private resolve!: (response: Response) => void;
  private body?: ReadableStreamDefaultController<Uint8Array>;

  constructor(readonly signal: AbortSignal) {
    this.response = new Promise((resolve, reject) => {
      this.resolve = resolve;
      signal.addEventListener('abort', () => reject(signal.reason));
    });
  }

  async send(text: string) {
    if (!this.body) this.resolve(new Response(new ReadableStream({ start: (body) => void (this.body = body) })));
    this.body?.enqueue(new TextEncoder().encode(text));
    await wait(0);
  }

  async close() {
    this.body?.close();
    await wait(0);
  }

  async refuse(status: number) {
    this.resolve(Response.json({ errors: [{ code: 'refused', text: 'refused', commands: [] }] }, { status }));
    await wait(0);
  }
}

const wait = (ms: number) => vi.advanceTimersByTimeAsync(ms);

function follow(isFinal?: (event: number) => boolean) {
  const attempts: Attempt[] = [];
  const events: number[] = [];
  const states: Connection[] = [];
  const stop = followStream<number>({
    open: (signal) => {
      const attempt = new Attempt(signal);
      attempts.push(attempt);
      return attempt.response;
    },
    onEvent: (event) => events.push(event),
    onConnection: (state) => states.push(state),
    isFinal,
  });
  const pending = () => attempts.filter(({ signal }) => !signal.aborted);
  return { attempts, first: attempts[0]!, events, states, stop, pending };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('heartbeats keep one connection open, and an event may span chunks', async () => {
  const { first, attempts, events, states } = follow();
  await first.send('data: 1');
  await first.send('2\n\n');
  for (let beat = 0; beat < 20; beat++) {
    await wait(500);
    await first.send(':\n\n');
  }
  expect({ attempts: attempts.length, events, states }).toEqual({ attempts: 1, events: [12], states: ['open'] });
});

test('a hanging connection is lost after 1.5 s, and the host that takes over is used', async () => {
  const { first, attempts, events, states, pending } = follow();
  await first.send('data: 1\n\n');
  await wait(1250);
  expect(states).toEqual(['open']);
  await wait(250);
  expect(states).toEqual(['open', 'lost']);
  expect(first.signal.aborted).toBe(true);

  await wait(1500);
  expect(attempts).toHaveLength(5);
  await attempts[4]!.send('data: 2\n\n');
  expect({ events, states }).toEqual({ events: [1, 2], states: ['open', 'lost', 'open'] });
  expect(pending()).toEqual([attempts[4]]);
});

test('a slow link connects, and attempts never use more than three connections', async () => {
  const { first, events, pending } = follow();
  for (let step = 0; step < 32; step++) {
    await wait(250);
    expect(pending().length).toBeLessThanOrEqual(3);
  }
  await first.send('data: 1\n\n');
  expect(events).toEqual([1]);
  expect(pending()).toEqual([first]);
});

test('a stream that ends normally is reopened at once, without a reported loss', async () => {
  const { first, attempts, states } = follow();
  await first.send(':\n\n');
  await wait(1000);
  await first.close();
  expect(attempts).toHaveLength(2);
  await attempts[1]!.send(':\n\n');
  expect(states).toEqual(['open']);
});

test('a stream that ends immediately is not reopened in a tight loop', async () => {
  const { first, attempts } = follow();
  await first.send(':\n\n');
  await first.close();
  expect(attempts).toHaveLength(1);
  await wait(500);
  expect(attempts).toHaveLength(2);
});

test.each([
  [401, 'ended', 1],
  [404, 'ended', 1],
  [429, 'lost', 3],
])('status %i is reported as %s', async (status, state, count) => {
  const { first, attempts, states } = follow();
  await first.refuse(status);
  await wait(1000);
  expect(states).toEqual([state]);
  expect(attempts).toHaveLength(count);
});

test('nothing follows the final event', async () => {
  const { first, attempts, events, states } = follow((event) => event === 2);
  await first.send('data: 1\n\ndata: 2\n\ndata: 3\n\n');
  await wait(5000);
  expect({ attempts: attempts.length, events, states }).toEqual({
    attempts: 1,
    events: [1, 2],
    states: ['open', 'ended'],
  });
});

test('stopping releases every connection', async () => {
  const { stop, pending } = follow();
  await wait(2000);
  stop();
  await wait(2000);
  expect(pending()).toEqual([]);
});
