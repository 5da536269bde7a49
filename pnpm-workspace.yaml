packages:
  - packages/*
  - demo
  - docs
  - bench
  - examples/*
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
