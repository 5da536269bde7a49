/**
 * How long each package's part of a suite usually takes on two cores, as `npm test -- PACKAGE`
 * prints under "durations". Counting files would not do, because one can take 10 ms or 3 minutes.
 *
 * These numbers affect only the estimate and the order of suites, never which tests run. A missing
 * entry counts as the whole suite's time.
 *
 * @type {Record<string, Record<string, number>>}
 */
export const PACKAGE_SECONDS = {
  core: {
    unit: 45,
    isolated: 5,
    simulations: 95,
    io: 40,
    'real-time': 15,
    browser: 155,
    'browser-core': 45,
    'cross-browser': 360,
    redis: 5,
    'model-check': 35,
    fuzz: 20,
    runtimes: 20,
  },
  react: { io: 10, browser: 20 },
  room: {
    unit: 45,
    simulations: 75,
    io: 25,
    'real-time': 35,
    browser: 120,
    'cross-browser': 85,
    nat: 125,
    redis: 25,
    folder: 130,
    postgres: 240,
    replication: 140,
    fuzz: 30,
    runtimes: 210,
  },
  signaling: {
    unit: 5,
    isolated: 3,
    simulations: 3,
    io: 15,
    'real-time': 25,
    nat: 10,
    redis: 75,
    nats: 30,
    'broker-failures': 50,
    fuzz: 3,
    runtimes: 20,
  },
  webrtc: {
    io: 15,
    'real-time': 20,
    browser: 70,
    'cross-browser': 45,
    nat: 20,
    fuzz: 5,
    runtimes: 35,
  },
  yjs: { isolated: 50, browser: 250, 'hocuspocus-4': 130 },
};
