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
# Bun's install script moves its binary into place.
onlyBuiltDependencies:
  - bun
ignoredBuiltDependencies:
  - "@parcel/watcher"
  - core-js
  - esbuild
  - deno
  - leveldown
  - workerd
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
