// The threads of a native addon could block every later test file in the same process.
process.dlopen = (_module, file) => {
  throw new Error(
    `A shared worker cannot load the native addon ${file}. Name this file NAME.native.test.ts.`,
  );
};
