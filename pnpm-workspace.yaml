packages:
  - packages/*
  - demo
  - docs
  - bench
  - examples/*
  # These declare the heavy tools that they run. Every installation includes the root's dependencies,
  # so `npm start` would download the tools if they were declared there.
  - scripts
  - test-support
allowBuilds:
  "@parcel/watcher": false
  # Bun's install script moves its binary into place.
  bun: true
  core-js: false
  deno: false
  esbuild: false
  leveldown: false
  workerd: false
# dependency-cruiser needs the compiler API that TypeScript 7 no longer has.
packageExtensions:
  dependency-cruiser:
    dependencies:
      typescript: 6.0.3
# The root links to these only in an installation from a git URL (scripts/release/prepare.mjs).
overrides:
  "doyen>@doyen/core": "-"
  "doyen>@doyen/react": "-"
  "doyen>@doyen/room": "-"
  "doyen>@doyen/signaling": "-"
  "doyen>@doyen/webrtc": "-"
  "doyen>@doyen/yjs": "-"
# Without these, every installation asks for approval.
permissions:
  "@trpc/client":
    skills: false
  "@trpc/server":
    skills: false
  posthog-js:
    skills: false
  vue-router:
    skills: false
