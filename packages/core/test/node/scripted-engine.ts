import { MeshEngine } from '../../src/engines/mesh/mesh-engine.ts';
import { resolveOptions } from '../../src/engines/mesh/options.ts';
import { Channels } from '../../src/node/channel.ts';
import { Features } from '../../src/node/features.ts';
import { Leadership } from '../../src/node/leadership.ts';
import { Tenure } from '../../src/node/tenure.ts';
import type { SendResult, Transport, TransportHandler } from '../../src/transport/transport.ts';
import { ScriptedMachine } from './scripted-machine.ts';
import { VirtualPlatform } from './virtual-platform.ts';

/** A mesh engine and its public handles, backed by a scripted state machine. */
export interface ScriptedEngine {
  readonly platform: VirtualPlatform;
  readonly script: ScriptedMachine;
  readonly engine: MeshEngine;
  readonly handler: TransportHandler;
  readonly leadership: Leadership;
  readonly channels: Channels;
  /** Entries such as `send hello` and `event change`, oldest first. Tests may add their own. */
  readonly log: string[];
  /** The value that the transport's `send` returns. */
  sendResult: SendResult;
  /** Called by the transport inside `send`. */
  onSend: () => void;
  /** Runs `act` as the machine's response to one input, then drains its output. */
  input(act: (script: ScriptedMachine) => void): void;
}

export function scriptedEngine(): ScriptedEngine {
  const platform = new VirtualPlatform();
  const script = new ScriptedMachine();
  const log: string[] = [];
  const result: { sendResult: SendResult; onSend: () => void } = {
    sendResult: 'sent',
    onSend: () => undefined,
  };
  let handler!: TransportHandler;
  const transport: Transport = {
    start: (given) => {
      handler = given;
    },
    send: (_peer, bytes) => {
      log.push(`send ${new TextDecoder().decode(bytes)}`);
      result.onSend();
      return result.sendResult;
    },
    close: async () => undefined,
  };
  const options = { ...resolveOptions({ cluster: 'c', transport }), id: 'me', instance: 'me-1' };
  const engine = new MeshEngine(options, platform, script.machine);
  const channels = new Channels(engine);
  const fault = (code: string) => log.push(`fault ${code}`);
  const tenure = new Tenure(engine);
  const leadership = new Leadership({
    engine,
    channels,
    tenure,
    fault,
    features: new Features(platform, fault),
    origin: { cluster: 'c', holder: 'me-1' },
    reviewHandover: () => undefined,
    isViable: () => false,
  });
  engine.start((event) => {
    tenure.onEvent(event);
    if (event.type === 'termstart' || event.type === 'termend') return leadership.handle(event);
    log.push(event.type === 'fault' ? `fault ${event.code}` : `event ${event.type}`);
    if (event.type === 'change') leadership.handle(event);
  });
  // Any input will do, since the script decides the response.
  const input = (act: (script: ScriptedMachine) => void): void => {
    script.act = act;
    handler.discovery(0);
  };
  return Object.assign(result, {
    platform,
    script,
    engine,
    handler,
    leadership,
    channels,
    log,
    input,
  });
}
