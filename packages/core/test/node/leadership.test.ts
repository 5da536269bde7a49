import { describe, expect, it } from 'vitest';
import { DoyenError } from '../../src/base/error.ts';
import type { Term } from '../../src/index.ts';
import { scriptedEngine } from './scripted-engine.ts';
import { settle } from './virtual-platform.ts';

/** Work that runs until its term ends and logs its start and end. */
function untilAborted(log: string[]): (term: Term) => Promise<void> {
  return ({ epoch, signal }) => {
    log.push(`begin ${epoch}`);
    return new Promise((_resolve, reject) => {
      signal.addEventListener('abort', () => {
        log.push(`end ${epoch} ${signal.reason.code}`);
        reject(signal.reason);
      });
    });
  };
}

function code(error: unknown): string | undefined {
  return error instanceof DoyenError ? error.code : undefined;
}

describe('lead()', () => {
  it('runs its work in every term, and hands it the epoch', async () => {
    const { input, leadership } = scriptedEngine();
    const log: string[] = [];
    void leadership.lead(untilAborted(log));
    input((script) => script.startTerm(1));
    input((script) => script.endTerm('higher-epoch'));
    await settle();
    input((script) => script.startTerm(3));
    expect(log).toEqual(['begin 1', 'end 1 higher-epoch', 'begin 3']);
  });

  it('starts immediately if this node already leads', () => {
    const { input, leadership } = scriptedEngine();
    const log: string[] = [];
    input((script) => script.startTerm(4));
    void leadership.lead(untilAborted(log));
    expect(log).toEqual(['begin 4']);
  });

  it('keeps the leadership when work returns, and does not run it again in this term', async () => {
    const { input, leadership, script } = scriptedEngine();
    const epochs: number[] = [];
    void leadership.lead(({ epoch }) => {
      epochs.push(epoch);
    });
    input((s) => s.startTerm(1));
    await settle();
    expect(leadership.isSelf).toBe(true);
    expect(script.inputs).toEqual([]);
    input((s) => s.endTerm('stalled'));
    input((s) => s.startTerm(2));
    await settle();
    expect(epochs).toEqual([1, 2]);
  });

  it("swallows the term's abort reason, even when wrapped as a cause", async () => {
    const { input, leadership, script } = scriptedEngine();
    const epochs: number[] = [];
    void leadership.lead(async ({ epoch, signal }) => {
      epochs.push(epoch);
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      if (epoch === 1) throw signal.reason;
      throw new Error('The operation was aborted', { cause: signal.reason });
    });
    for (const epoch of [1, 2, 3]) {
      input((s) => s.startTerm(epoch));
      input((s) => s.endTerm('stalled'));
      await settle();
    }
    expect(epochs).toEqual([1, 2, 3]);
    expect(script.inputs).toEqual([]);
  });

  it("waits for the previous term's work and reports an overrun", async () => {
    const { platform, input, leadership } = scriptedEngine();
    const log: string[] = [];
    leadership.addEventListener('overrun', ({ epoch }) => log.push(`overrun ${epoch}`));
    const finish: (() => void)[] = [];
    void leadership.lead(({ epoch }) => {
      log.push(`begin ${epoch}`);
      return new Promise((resolve) => finish.push(resolve));
    });
    input((script) => script.startTerm(1));
    input((script) => script.endTerm('stalled'));
    input((script) => script.startTerm(2));
    await platform.pass(4999);
    expect(log).toEqual(['begin 1']);
    await platform.pass(1);
    expect(log).toEqual(['begin 1', 'overrun 1']);
    finish[0]?.();
    await settle();
    expect(log).toEqual(['begin 1', 'overrun 1', 'begin 2']);
  });

  it('skips a term that ended while the old work was still running', async () => {
    const { input, leadership } = scriptedEngine();
    const epochs: number[] = [];
    const finish: (() => void)[] = [];
    void leadership.lead(({ epoch }) => {
      epochs.push(epoch);
      return new Promise((resolve) => finish.push(resolve));
    });
    input((script) => script.startTerm(1));
    input((script) => script.endTerm('stalled'));
    input((script) => script.startTerm(2));
    input((script) => script.endTerm('stalled'));
    input((script) => script.startTerm(3));
    finish[0]?.();
    await settle();
    expect(epochs).toEqual([1, 3]);
  });

  it('rejects with the reason of its signal, after the running work has settled', async () => {
    const { input, leadership } = scriptedEngine();
    const controller = new AbortController();
    const reasons: unknown[] = [];
    let finish = (): void => undefined;
    const call = leadership.lead(
      ({ signal }) => {
        signal.addEventListener('abort', () => reasons.push(signal.reason));
        return new Promise((resolve) => {
          finish = resolve;
        });
      },
      { signal: controller.signal },
    );
    let isOver = false;
    call.catch(() => {
      isOver = true;
    });
    input((script) => script.startTerm(1));
    controller.abort('enough');
    await settle();
    expect([reasons, isOver]).toEqual([['enough'], false]);
    finish();
    await expect(call).rejects.toBe('enough');
    expect(leadership.isSelf).toBe(true);
  });

  it('rejects immediately if its signal is already aborted', async () => {
    const { input, leadership } = scriptedEngine();
    const log: string[] = [];
    input((script) => script.startTerm(1));
    const signal = AbortSignal.abort('no');
    await expect(leadership.lead(untilAborted(log), { signal })).rejects.toBe('no');
    expect(log).toEqual([]);
  });

  it('runs several calls independently', async () => {
    const { input, leadership } = scriptedEngine();
    const log: string[] = [];
    const controller = new AbortController();
    const first = leadership.lead(untilAborted(log), { signal: controller.signal });
    void leadership.lead(untilAborted(log));
    input((script) => script.startTerm(1));
    controller.abort(new DoyenError('left', 'the first only'));
    await expect(first).rejects.toThrow('the first only');
    expect(log).toEqual(['begin 1', 'begin 1', 'end 1 left']);
  });

  it('resolves when the node leaves, once its work has settled', async () => {
    const { input, leadership } = scriptedEngine();
    const log: string[] = [];
    const call = leadership.lead(untilAborted(log));
    const idle = leadership.lead(() => undefined);
    input((script) => script.startTerm(1));
    input((script) => script.endTerm('left'));
    leadership.close(null);
    await Promise.all([call, idle]);
    expect(log).toEqual(['begin 1', 'end 1 left']);
  });

  it('rejects on a node that has left, and on one that failed', async () => {
    const left = scriptedEngine();
    left.leadership.close(null);
    expect(code(await left.leadership.lead(() => undefined).catch((error) => error))).toBe('left');
    const failed = scriptedEngine();
    const call = failed.leadership.lead(() => undefined);
    failed.leadership.close(new DoyenError('duplicate-id', 'twice'));
    expect(code(await call.catch((error) => error))).toBe('duplicate-id');
  });

  it.each([
    [
      () => scriptedEngine().leadership.lead(5 as never),
      TypeError,
      'work must be a function, got 5',
    ],
    [
      () => scriptedEngine().leadership.lead(() => undefined, { drainMs: -1 }),
      RangeError,
      'drainMs must be 0 or more milliseconds, got -1',
    ],
    [
      () => scriptedEngine().leadership.lead(() => undefined, { drainMs: '5' as never }),
      TypeError,
      'drainMs must be 0 or more milliseconds, got "5"',
    ],
    [
      () => scriptedEngine().leadership.lead(() => undefined, 5000 as never),
      TypeError,
      'options must be an object, got 5000',
    ],
    [
      () => scriptedEngine().leadership.lead(() => undefined, { drain: 5 } as never),
      TypeError,
      'unknown option "drain"',
    ],
    [
      () =>
        scriptedEngine().leadership.lead(() => undefined, {
          signal: new AbortController() as never,
        }),
      TypeError,
      'signal must be an AbortSignal, got an object',
    ],
    [
      () => scriptedEngine().leadership.waitForLeader({ signal: 5 as never }),
      TypeError,
      'signal must be an AbortSignal, got 5',
    ],
    [
      () => scriptedEngine().leadership.waitForLeader({ withinMs: 5 } as never),
      TypeError,
      'unknown option "withinMs"',
    ],
  ])('rejects invalid arguments', async (call, type, message) => {
    const error = await call().catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(type);
    expect((error as Error).message).toContain(message);
  });
});

describe('resign() and transfer()', () => {
  it('E13, Q10: resign() drains the work before the machine resigns', async () => {
    const { input, leadership, script } = scriptedEngine();
    let finish = (): void => undefined;
    const reasons: unknown[] = [];
    void leadership.lead(({ signal }) => {
      signal.addEventListener('abort', () => reasons.push(signal.reason.code));
      return new Promise((resolve) => {
        finish = resolve;
      });
    });
    input((s) => s.startTerm(1));
    script.reactions['resign'] = () => script.endTerm('resigned');
    const resigned = leadership.resign();
    expect(reasons).toEqual(['resigned']);
    expect(leadership.isSelf).toBe(false);
    await settle();
    expect(script.inputs).toEqual([]);
    finish();
    await resigned;
    expect(script.inputs).toEqual([['resign']]);
  });

  it('E13: resign() waits no longer than drainMs', async () => {
    const { platform, input, leadership, script } = scriptedEngine();
    void leadership.lead(() => new Promise(() => undefined), { drainMs: 100 });
    input((s) => s.startTerm(1));
    script.reactions['resign'] = () => script.endTerm('resigned');
    void leadership.resign();
    await platform.pass(99);
    expect(script.inputs).toEqual([]);
    await platform.pass(1);
    expect(script.inputs).toEqual([['resign']]);
  });

  it('J3, Q10: resign() waits for the work although an earlier run has overrun', async () => {
    const { platform, input, leadership, script } = scriptedEngine();
    const finish: (() => void)[] = [];
    void leadership.lead(() => new Promise((resolve) => finish.push(resolve)), { drainMs: 100 });
    input((s) => s.startTerm(1));
    input((s) => s.endTerm('stalled'));
    await platform.pass(100);
    finish[0]?.();
    await settle();

    input((s) => s.startTerm(2));
    script.reactions['resign'] = () => script.endTerm('resigned');
    const resigned = leadership.resign();
    await platform.pass(99);
    expect([finish.length, script.inputs]).toEqual([2, []]);

    finish[1]?.();
    await resigned;
    expect(script.inputs).toEqual([['resign']]);
  });

  it('E13: resign() is immediate without work and a no-op without a term', async () => {
    const { input, leadership, script } = scriptedEngine();
    await leadership.resign();
    input((s) => s.startTerm(1));
    script.reactions['resign'] = () => script.endTerm('resigned');
    void leadership.resign();
    expect(script.inputs).toEqual([['resign']]);
  });

  it('E13: transfer() drains the work, and resolves when the target leads', async () => {
    const { input, leadership, script } = scriptedEngine();
    const log: string[] = [];
    void leadership.lead(untilAborted(log));
    input((s) => s.startTerm(1));
    const transferred = leadership.transfer('other');
    await settle();
    expect(script.inputs).toEqual([['transfer', 'other']]);
    input((s) => {
      s.endTerm('transferred');
      s.emit({ type: 'transferdone', ok: true });
    });
    await transferred;
    expect(log).toEqual(['begin 1', 'end 1 transferred']);
  });

  it('E13: after a failed transfer, the node keeps leading and restarts its work', async () => {
    const { input, leadership } = scriptedEngine();
    const log: string[] = [];
    const done: number[] = [];
    void leadership.lead(untilAborted(log));
    void leadership.lead(({ epoch }) => {
      done.push(epoch);
    });
    input((s) => s.startTerm(1));
    await settle();
    const transferred = leadership.transfer('other').catch((error: unknown) => error);
    await settle();
    expect(leadership.isSelf).toBe(false);
    input((s) => s.emit({ type: 'transferdone', ok: false }));
    expect(code(await transferred)).toBe('transfer-failed');
    expect(leadership.isSelf).toBe(true);
    expect(log).toEqual(['begin 1', 'end 1 transferred', 'begin 1']);
    // Work that had returned runs again too, because its signal has aborted.
    expect(done).toEqual([1, 1]);
  });

  it('E13: work can await its own resign(), which resolves after 500 ms', async () => {
    const { platform, input, leadership, script } = scriptedEngine();
    script.reactions['resign'] = () => script.endTerm('resigned');
    let isOver = false;
    void leadership.lead(async () => {
      await leadership.resign();
      isOver = true;
    });
    input((s) => s.startTerm(1));
    await platform.pass(499);
    expect([isOver, script.inputs]).toEqual([false, []]);
    await platform.pass(1);
    expect([isOver, script.inputs]).toEqual([true, [['resign']]]);
  });

  it('E13: work can await its own transfer() and restarts if it later fails', async () => {
    const { platform, input, leadership, script } = scriptedEngine();
    const log: string[] = [];
    void leadership.lead(async () => {
      log.push('begin');
      if (log.length > 1) return;
      await leadership.transfer('other');
      log.push('end');
    });
    input((s) => s.startTerm(1));
    await platform.pass(500);
    expect([log, script.inputs]).toEqual([['begin', 'end'], [['transfer', 'other']]]);
    expect(leadership.isSelf).toBe(false);
    input((s) => s.emit({ type: 'transferdone', ok: false }));
    await settle();
    expect([log, leadership.isSelf]).toEqual([['begin', 'end', 'begin'], true]);
  });

  it('E13: work interrupted by a transfer can still resign later', async () => {
    const { platform, input, leadership, script } = scriptedEngine();
    script.reactions['resign'] = () => script.endTerm('resigned');
    let runs = 0;
    void leadership.lead(async () => {
      runs += 1;
      if (runs > 1) return;
      await new Promise<void>((resolve) => platform.timer(resolve, 800));
      await leadership.resign();
    });
    input((s) => s.startTerm(1));
    void leadership.transfer('other');
    await platform.pass(800);
    expect(script.inputs).toEqual([]);
    await platform.pass(500);
    expect(script.inputs).toEqual([['transfer', 'other']]);
    input((s) => s.emit({ type: 'transferdone', ok: false }));
    await settle();
    expect(script.inputs).toEqual([['transfer', 'other'], ['resign']]);
  });

  it('E13: transfer() rejects on a follower or with an invalid target', async () => {
    const { input, leadership, script } = scriptedEngine();
    expect(code(await leadership.transfer('other').catch((error) => error))).toBe('not-leader');
    input((s) => s.startTerm(1));
    await expect(leadership.transfer('me')).rejects.toThrow(RangeError);
    await expect(leadership.transfer('stranger')).rejects.toThrow('got "stranger"');
    expect(leadership.isSelf).toBe(true);
    expect(script.inputs).toEqual([]);
  });

  it('E13: a transfer is abandoned if the term ends while work drains', async () => {
    const { input, leadership, script } = scriptedEngine();
    let finish = (): void => undefined;
    void leadership.lead(
      () =>
        new Promise((resolve) => {
          finish = resolve;
        }),
    );
    input((s) => s.startTerm(1));
    const transferred = leadership.transfer('other').catch((error: unknown) => error);
    input((s) => s.endTerm('higher-epoch'));
    finish();
    expect(code(await transferred)).toBe('leadership-lost');
    expect(script.inputs).toEqual([]);
  });

  it('E13: resign() waits for a pending transfer', async () => {
    const { input, leadership, script } = scriptedEngine();
    input((s) => s.startTerm(1));
    script.reactions['resign'] = () => script.endTerm('resigned');
    void leadership.transfer('other').catch(() => undefined);
    const resigned = leadership.resign();
    input((s) => s.emit({ type: 'transferdone', ok: false }));
    await resigned;
    expect(script.inputs).toEqual([['transfer', 'other'], ['resign']]);
  });
});

describe('a term', () => {
  async function openTerm(scene: ReturnType<typeof scriptedEngine>): Promise<Term> {
    return new Promise((resolve) => {
      void scene.leadership.lead(resolve);
      scene.input((script) => script.startTerm(7));
    });
  }

  it('X1: its token names the cluster, the epoch and the instance', async () => {
    const term = await openTerm(scriptedEngine());
    expect(term.token).toEqual({ cluster: 'c', epoch: 7, holder: 'me-1' });
  });

  it('E8: isValid() asks the machine at every call', async () => {
    const scene = scriptedEngine();
    const term = await openTerm(scene);
    expect([term.isValid(1000), term.isValid(1001), term.validUntil]).toEqual([true, false, 1000]);
    scene.script.isLeading = false;
    expect([term.isValid(), term.validUntil, scene.leadership.isSelf]).toEqual([false, 0, false]);
    scene.script.isLeading = true;
    expect(term.isValid()).toBe(true);
    scene.script.epoch = 8;
    expect(term.isValid()).toBe(false);
  });

  it('Q7: confirm() resolves when its round succeeds', async () => {
    const scene = scriptedEngine();
    const term = await openTerm(scene);
    const confirmed = term.confirm();
    await null;
    expect(scene.script.inputs).toEqual([['requestConfirmation']]);
    scene.input((script) => {
      script.isConfirmed = true;
    });
    await confirmed;
  });

  it('Q7: confirm() rejects when the round fails or the term ends, with the reason as cause', async () => {
    const scene = scriptedEngine();
    const term = await openTerm(scene);
    const failed = term.confirm().catch((error: unknown) => error);
    await null;
    await scene.platform.pass(3000);
    scene.input(() => undefined);
    expect(code(await failed)).toBe('leadership-lost');
    const ended = term.confirm().catch((error: unknown) => error);
    scene.input((script) => script.endTerm('stalled'));
    const error = (await ended) as DoyenError;
    expect([error.code, code(error.cause)]).toEqual(['leadership-lost', 'stalled']);
    expect(code(await term.confirm().catch((reason: unknown) => reason))).toBe('leadership-lost');
  });

  it('Q7: confirm() rejects immediately while 64 rounds are pending', async () => {
    const scene = scriptedEngine();
    const term = await openTerm(scene);
    const endings: string[] = [];
    for (let round = 0; round < 65; round++) {
      term.confirm().catch((error: unknown) => endings.push(`${round}: ${code(error)}`));
      await scene.platform.pass(1);
    }
    expect(endings).toEqual(['64: leadership-lost']);
  });

  it('Q7: ensure() asks for a round only when the term is not valid for long enough', async () => {
    const scene = scriptedEngine();
    const term = await openTerm(scene);
    await term.ensure(500);
    expect(scene.script.inputs).toEqual([]);
    const ensured = term.ensure(2000);
    await null;
    scene.script.validForMs = 3000;
    scene.input((script) => {
      script.isConfirmed = true;
    });
    await ensured;
    const refused = term.ensure(60_000).catch((error: unknown) => error);
    expect(code(await refused)).toBe('leadership-lost');
  });

  it('Q7: work waits for an unconfirmed term, and starts with the input that confirms it', async () => {
    const { platform, input, leadership, script } = scriptedEngine();
    let rounds = 0;
    script.reactions['requestConfirmation'] = () => {
      rounds += 1;
    };
    const log: string[] = [];
    void leadership.lead(untilAborted(log));
    input((s) => {
      s.startTerm(1);
      s.isLeading = false;
    });
    await settle();
    expect(rounds).toBe(1);
    await platform.pass(1000);
    expect([rounds, log]).toEqual([1, []]);
    input((s) => {
      s.isLeading = true;
    });
    // No time passes, so the work cannot have been started by polling.
    await settle();
    expect(log).toEqual(['begin 1']);
  });

  it('lead() survives a confirm() rejection caused by the end of the term', async () => {
    const scene = scriptedEngine();
    const epochs: number[] = [];
    void scene.leadership.lead(async (term) => {
      epochs.push(term.epoch);
      await term.confirm();
    });
    scene.input((script) => script.startTerm(1));
    scene.input((script) => script.endTerm('stalled'));
    await settle();
    scene.input((script) => script.startTerm(2));
    expect(epochs).toEqual([1, 2]);
  });
});

describe('waitForLeader()', () => {
  it('resolves with the current leader, or waits for one', async () => {
    const { input, leadership } = scriptedEngine();
    const waiting = leadership.waitForLeader();
    input((script) => script.startTerm(1));
    expect((await waiting).id).toBe('me');
    expect((await leadership.waitForLeader()).id).toBe('me');
  });

  it('rejects with the reason of its signal, and when the node leaves', async () => {
    const { leadership } = scriptedEngine();
    const controller = new AbortController();
    const aborted = leadership.waitForLeader({ signal: controller.signal });
    const left = leadership.waitForLeader();
    controller.abort('enough');
    await expect(aborted).rejects.toBe('enough');
    leadership.close(null);
    expect(code(await left.catch((error) => error))).toBe('left');
  });
});
