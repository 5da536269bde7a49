import { expect, it } from 'vitest';
import { scriptedEngine } from '../../node/scripted-engine.ts';
import { member } from '../../node/scripted-machine.ts';
import { settle } from '../../node/virtual-platform.ts';

it('E8: term signals abort before any event of the same drain is dispatched', async () => {
  const { input, leadership, log, engine } = scriptedEngine();
  for (const name of ['first', 'second']) {
    void leadership.lead(({ signal }) => {
      signal.addEventListener('abort', () => {
        log.push(`abort ${name}`);
        // Calling back must not let the events through before the other signal has aborted.
        engine.setCandidacy(true);
      });
      return new Promise(() => undefined);
    });
  }
  input((script) => script.startTerm(1));
  log.length = 0;
  input((script) => {
    script.emit({ type: 'memberleave', member: member('other'), reason: 'leave' });
    script.send('vacated');
    script.endTerm('stalled');
  });
  expect(log.filter((line) => line.startsWith('abort'))).toEqual(['abort first', 'abort second']);
  expect(log.filter((line) => line.startsWith('event'))).toEqual([
    'event memberleave',
    'event change',
  ]);
  expect(log.indexOf('abort second')).toBeLessThan(log.indexOf('event memberleave'));
});

it('E8: isSelf and isValid() are already false in an abort listener', () => {
  const { input, leadership } = scriptedEngine();
  const seen: boolean[] = [];
  void leadership.lead((term) => {
    expect([leadership.isSelf, term.isValid()]).toEqual([true, true]);
    term.signal.addEventListener('abort', () => seen.push(leadership.isSelf, term.isValid()));
  });
  input((script) => script.startTerm(1));
  input((script) => script.endTerm('frozen'));
  expect(seen).toEqual([false, false]);
});

it('an event caused by a listener is dispatched after those already queued', () => {
  const { input, leadership, log } = scriptedEngine();
  leadership.addEventListener('change', ({ leader }) => {
    if (leader) input((script) => script.endTerm('resigned'));
  });
  input((script) => {
    script.startTerm(1);
    script.emit({ type: 'memberjoin', member: member('other') });
  });
  expect(log).toEqual(['event change', 'event memberjoin', 'event change']);
});

it('a reentrant report during send() does not reorder pending sends', () => {
  const scene = scriptedEngine();
  scene.onSend = () => {
    scene.onSend = () => undefined;
    scene.input((script) => script.send('third'));
  };
  scene.input((script) => {
    script.send('first');
    script.send('second');
  });
  expect(scene.log).toEqual(['send first', 'send second', 'send third']);
});

it('a throwing transport drops the message, raises one fault and stays in use', () => {
  const scene = scriptedEngine();
  scene.onSend = () => {
    throw new Error('socket closed');
  };
  scene.script.reactions['channelSend'] = () => scene.script.send('the message', 'data');
  const channel = scene.channels.channel('work');
  expect(channel.send('other', Uint8Array.of(1))).toBe('dropped');
  expect(channel.send('other', Uint8Array.of(2))).toBe('dropped');
  scene.onSend = () => undefined;
  expect(channel.send('other', Uint8Array.of(3))).toBe('sent');
  expect(scene.log.filter((line) => !line.startsWith('send'))).toEqual(['fault transport-failed']);
  expect(scene.log.filter((line) => line.startsWith('send'))).toHaveLength(3);
});

it('the deadline uses one timer, even when postponed', async () => {
  const { platform, input, script } = scriptedEngine();
  input((s) => {
    s.deadline = 100;
  });
  input((s) => {
    s.deadline = 300;
  });
  expect(platform.timerCount).toBe(1);
  await platform.pass(299);
  expect(script.inputs).toEqual([]);
  script.reactions['advance'] = () => {
    script.deadline = 1000;
  };
  await platform.pass(1);
  expect(script.inputs).toEqual([['advance', 300]]);
  input((s) => {
    s.deadline = 400;
  });
  expect(platform.timerCount).toBe(1);
  await platform.pass(100);
  expect(script.inputs).toHaveLength(2);
});

it('W4: the engine stops after pagehide', async () => {
  const { engine, platform, input, log, script } = scriptedEngine();
  input((s) => {
    s.deadline = 100;
  });
  script.reactions['lifecycle'] = () => {
    script.state = 'left';
    script.emit({ type: 'statechange', state: 'left', previous: 'joined' });
  };
  platform.report('pagehide');
  input((s) => s.send('late'));
  await platform.pass(1000);
  expect([log, platform.timerCount]).toEqual([['event closing', 'event statechange'], 0]);
  expect(script.inputs).toEqual([['lifecycle', 'pagehide']]);
  expect(engine.state).toBe('left');
});

it('a strategy that calls into its node throws and changes nothing', () => {
  const { engine, input, script } = scriptedEngine();
  input(() => expect(() => engine.setCandidacy(false)).toThrow('must not call into its node'));
  expect(script.inputs.map(([name]) => name)).not.toContain('setIneligible');
});

it("E8: a term ended by the previous term's abort listener is skipped", async () => {
  const { input, leadership } = scriptedEngine();
  const epochs: number[] = [];
  void leadership.lead(({ epoch, signal }) => {
    epochs.push(epoch);
    return new Promise((resolve) => {
      signal.addEventListener('abort', () => {
        if (epoch === 1) input((script) => script.endTerm('resigned'));
        resolve();
      });
    });
  });
  input((script) => script.startTerm(1));
  input((script) => {
    script.endTerm('higher-epoch');
    script.startTerm(2);
  });
  await settle();
  input((script) => script.startTerm(3));
  expect(epochs).toEqual([1, 3]);
});
